# up: applies each new SQL file in one transaction. pending: lists those files, and exits with 2 if there are any.
sql() { psql "$DATABASE_URL" --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 "$@" || exit 1; }

exists=$(sql -c "SELECT to_regclass('migrations')") || exit 1
applied=$([ -z "$exists" ] || sql -c 'TABLE migrations') || exit 1
status=0
for file in *.sql; do
    echo "$applied" | grep -qxF "$file" && continue
    echo "$file"
    if [ "$1" = up ]; then
        sql --single-transaction -c 'CREATE TABLE IF NOT EXISTS migrations (file text)' -f "$file" -c "INSERT INTO migrations VALUES ('$file')"
    else
        status=2
    fi
done
exit "$status"
