#!/usr/bin/env bash
# Takes testdata/estate through adoption, plan, converge, drift and teardown, with the real AWS provider against moto on loopback.
# The estate has an S3 backend, two environments in workspaces, var files and a remote state.
#
#   GITOPSCTR  absolute path of a prebuilt binary (default: build one)
#   PROVIDERS  a filesystem mirror that holds the AWS provider (default: install it from conda-forge)
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

need git git
need curl curl
need jq jq
need_terraform
need_moto || fail "cannot install moto with micromamba"
if [ -z "${PROVIDERS:-}" ]; then
    (need_conda providers aws-6.46.0 terraform-provider-aws=6.46.0) || fail "cannot install the AWS provider with micromamba"
    PROVIDERS=$tools_dir/providers-aws-6.46.0/plugins
fi

work=$(mktemp -d)
moto_server -H 127.0.0.1 -p 0 >"$work/moto.log" 2>&1 &
moto=$!
trap 'kill "$moto"; rm -rf "$work"' EXIT
if [ -z "${GITOPSCTR:-}" ]; then
    GITOPSCTR=$work/gitopsctr
    go build -o "$GITOPSCTR" .
fi
until endpoint=$(grep -m1 -Eo 'http://127\.0\.0\.1:[0-9]+' "$work/moto.log"); do
    kill -0 "$moto" || fail "moto did not start: $(cat "$work/moto.log")"
    sleep 1
done

# The caller's credentials, profiles and endpoints must not reach the tools.
unset "${!AWS_@}" "${!TF_@}"
export AWS_ENDPOINT_URL=$endpoint AWS_EC2_METADATA_DISABLED=true AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=testing \
    AWS_SECRET_ACCESS_KEY=testingtesting AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null \
    TF_CLI_CONFIG_FILE=$work/terraformrc CHECKPOINT_DISABLE=1 GIT_CONFIG_GLOBAL=$work/gitconfig NO_COLOR=1
printf 'provider_installation {\n  filesystem_mirror { path = "%s" }\n}\n' "$PROVIDERS" >"$TF_CLI_CONFIG_FILE"
printf '[user]\nname = test\nemail = test@example.test\n[init]\ndefaultBranch = main\n' >"$GIT_CONFIG_GLOBAL"
terraform=$(command -v terraform || command -v tofu)

# aws SERVICE CURL_ARGUMENT…
aws() { curl --silent --show-error --fail --aws-sigv4 "aws:amz:$AWS_REGION:$1" --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" "${@:2}"; }

# ssm OPERATION JSON
ssm() { aws ssm -H "X-Amz-Target: AmazonSSM.$1" -H 'Content-Type: application/x-amz-json-1.1' --data "$2" "$endpoint/"; }

# live ENVIRONMENT EXPECTED: checks all parameters of an environment, as VALUE@VERSION. Every write raises the version.
live() {
    local got
    got=$(ssm GetParametersByPath "{\"Path\": \"/$1\"}" | jq -r '.Parameters | sort_by(.Name) | map("\(.Value)@\(.Version)") | join(" ")')
    [ "$got" = "$2" ] || fail "$1: want '$2', got '$got'"
}

# expect EXIT_CODE PATTERN ARGUMENT…: runs gitopsctr and checks its exit code and output.
expect() {
    local code=0
    echo "gitopsctr ${*:3}"
    "$GITOPSCTR" "${@:3}" >"$work/log" 2>&1 || code=$?
    if [ "$code" != "$1" ] || ! grep -E -m1 "$2" "$work/log"; then
        cat "$work/log" >&2
        fail "want exit code $1 and '$2', got exit code $code"
    fi
}

push() { git add --all && git commit --quiet --message "$1" && git push --quiet origin HEAD:main; }

echo "== Deploy with plain Terraform"
aws s3 -X PUT "$endpoint/states" >/dev/null
cp -R testdata/estate "$work/estate"
cd "$work/estate"
for root in network service; do
    "$terraform" -chdir="$root" init -input=false >/dev/null
    for environment in dev prod; do
        "$terraform" -chdir="$root" workspace new "$environment" >/dev/null
        "$terraform" -chdir="$root" apply -input=false -auto-approve -var-file="$environment.tfvars" >/dev/null
    done
    rm -rf "$root/.terraform"
done
git init --quiet --bare "$work/remote.git"
git init --quiet
git remote add origin "file://$work/remote.git"

echo "== Adopt"
expect 0 '4 Units skipped' init --dry-run
expect 0 'DONE +7 files$' init --workspace '{environment}'
expect 0 'VALID' validate
push "Adopt the estate"
expect 0 '2 to run without changes' plan -e prod
expect 0 'CLEAN: 2/2' converge -e dev --yes
expect 0 'CLEAN: 2/2' converge -e prod --yes
live dev 'dev.example.test:8080@1 dev.example.test@1'
live prod 'prod.example.test:443@1 prod.example.test@1'

echo "== Change the producer's var file"
echo 'domain = "new.example.test"' >network/dev.tfvars
push "Change the domain"
expect 0 'APPROX +service' plan -e dev
expect 0 'CLEAN: 2/2' converge -e dev --yes
live dev 'new.example.test:8080@2 new.example.test@2'

echo "== Detect and repair drift"
ssm PutParameter '{"Name": "/dev/address", "Type": "String", "Value": "edited", "Overwrite": true}' >/dev/null
expect 3 'DRIFT' verify -e dev --unit service --exit-code
expect 0 'service' reconcile -e dev --unit service --reapply
live dev 'new.example.test:8080@4 new.example.test@2'

# tear_down ENVIRONMENT PARAMETERS
tear_down() {
    local codes
    expect 0 'network' delete unit network -e "$1" --yes
    expect 0 'service' delete unit service -e "$1" --yes
    # Parameters hold data, so the first run stops and prints the codes that approve the whole teardown.
    expect 1 'the plan deletes data' converge -e "$1" --authored=false --yes
    live "$1" "$2"
    codes=$(grep -Eo -m1 'network:[0-9a-f]{16},service:[0-9a-f]{16}' "$work/log") || fail "no approval codes: $(cat "$work/log")"
    expect 0 'RESULT' converge -e "$1" --authored=false --yes --approve "$codes"
    live "$1" ''
}

echo "== Tear down"
tear_down dev 'new.example.test:8080@4 new.example.test@2'
tear_down prod 'prod.example.test:443@1 prod.example.test@1'
echo "PASSED"
