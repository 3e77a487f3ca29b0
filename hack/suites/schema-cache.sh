#!/usr/bin/env bash
# Runs all tests of the Terraform driver at the full level. That adds the comparison of plans with and without the schema cache, with the
# real AWS provider against moto on loopback, and compares installations for each tool. Arguments go to go test.
#
#   PROVIDERS  a filesystem mirror that holds the AWS provider (default: install it from conda-forge)
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

need ps procps
need_new_terraform
need_tofu
command -v terraform >/dev/null || need_conda terraform 1.11 terraform=1.11
need_moto
need_providers
need_terragrunt
if [ -z "${PROVIDERS:-}" ]; then
    (need_conda providers aws-6.46.0 terraform-provider-aws=6.46.0)
    PROVIDERS=$tools_dir/providers-aws-6.46.0/plugins
fi

log=$(mktemp)
moto_server -H 127.0.0.1 -p 0 >"$log" 2>&1 &
moto=$!
trap 'kill "$moto"; rm "$log"' EXIT
until endpoint=$(grep -m1 -Eo 'http://127\.0\.0\.1:[0-9]+' "$log"); do
    kill -0 "$moto" || { cat "$log" >&2 && exit 1; }
    sleep 1
done

# The caller's credentials, profiles and endpoints must not reach the tools.
unset "${!AWS_@}"
GITOPSCTR_TEST_AWS_PROVIDER=$PROVIDERS GITOPSCTR_TEST_AWS_ENDPOINT=$endpoint GITOPSCTR_TESTS=full \
    go test -count 1 -parallel 2 -timeout 60m -v ./internal/driver/terraform "$@"
