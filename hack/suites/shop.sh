#!/usr/bin/env bash
# Takes examples/shop from its first deployment to its teardown. It installs and starts PostgreSQL, a registry, Docker, a
# Kubernetes control plane and moto on loopback. Arguments go to go test.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh
# shellcheck source=hack/lib/servers.sh
. hack/lib/servers.sh

if [ -z "${GITOPSCTR_TEST_KUBECONFIG:-}" ]; then
    compile_tests ./test/shop # before the servers compete for the processors
    exec bash hack/with-docker.sh bash hack/with-cluster.sh bash hack/suites/shop.sh "$@"
fi

tools_for_shop
SHOP_BROWSER=$(command -v google-chrome || command -v chromium)

work=$(mktemp -d)
database=$(mktemp -d)
stop() {
    # shellcheck disable=SC2046 # one process a word
    kill -INT $(jobs -p) 2>/dev/null || true
    # shellcheck disable=SC2046
    kill $(jobs -p) 2>/dev/null || true
    wait 2>/dev/null || true
    rm -rf "$work" "$database"
}
trap stop EXIT

export SHOP_BROWSER SHOP_POSTGRES SHOP_REGISTRY DB_ADMIN_PASSWORD
SHOP_POSTGRES=127.0.0.1:$(free_port)
SHOP_REGISTRY=127.0.0.1:$(free_port)
DB_ADMIN_PASSWORD=$(openssl rand -hex 16)
moto=127.0.0.1:$(free_port)

postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
echo "$DB_ADMIN_PASSWORD" >"$database/password"
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout "$database/key" -out "$database/certificate" 2>/dev/null
unprivileged=(env --chdir "$database")
if [ "$(id -u)" -eq 0 ]; then # PostgreSQL refuses to run as root
    chown -R nobody "$database"
    unprivileged+=(setpriv --reuid nobody --regid nogroup --clear-groups)
fi
"${unprivileged[@]}" "$postgres/initdb" --pgdata data --username postgres --pwfile password --auth scram-sha-256 --no-sync >/dev/null
"${unprivileged[@]}" "$postgres/postgres" -D data -h 127.0.0.1 -p "${SHOP_POSTGRES#*:}" -k "$database" -F \
    -c ssl=on -c "ssl_cert_file=$database/certificate" -c "ssl_key_file=$database/key" >"$work/postgres.log" 2>&1 &

printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: "%s"}\n' "$work/registry" "$SHOP_REGISTRY" >"$work/registry.yaml"
docker-registry serve "$work/registry.yaml" >"$work/registry.log" 2>&1 &
moto_server -H 127.0.0.1 -p "${moto#*:}" >"$work/moto.log" 2>&1 &

await "$work/postgres.log" pg_isready --host 127.0.0.1 --port "${SHOP_POSTGRES#*:}"
await "$work/registry.log" curl --silent --fail "http://$SHOP_REGISTRY/v2/"
await "$work/moto.log" curl --silent --fail "http://$moto/moto-api/"

# The caller's credentials, profiles and endpoints must not reach the tools.
unset "${!AWS_@}" "${!TF_@}" "${!PG@}"
printf 'provider_installation {\n  filesystem_mirror { path = "%s" }\n}\n' "$mirror" >"$work/terraformrc"
export AWS_ENDPOINT_URL=http://$moto AWS_EC2_METADATA_DISABLED=true AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=testing \
    AWS_SECRET_ACCESS_KEY=testingtesting AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null \
    TF_CLI_CONFIG_FILE=$work/terraformrc CHECKPOINT_DISABLE=1 KUBECONFIG=$GITOPSCTR_TEST_KUBECONFIG npm_config_cache=$tools_dir/npm-cache
GITOPSCTR_TESTS=full go test -count=1 -timeout 20m "$@" ./test/shop
