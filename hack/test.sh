#!/usr/bin/env bash
# Installs what the tests need and runs them. Other arguments go to go test.
#   hack/test.sh                                all tests, with the race detector
#   hack/test.sh --quick                        the package tests only, without the race detector
#   hack/test.sh -run Name ./internal/engine    one test
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/tools.sh
. hack/tools.sh

need git git
need jq jq
need ps procps
need_terraform
optional need_tofu
optional need_terragrunt
optional need_new_terraform
optional need_providers
optional need_attesters
optional need_sops
optional need curl curl
optional need openssl openssl
optional need ssh-keygen openssh-client

# Most processes of the tests are short Go programs, such as terraform, that spend much of their time collecting garbage.
export GOGC=${GOGC:-400} GOMEMLIMIT=${GOMEMLIMIT:-2GiB}

if [ "${1:-}" = --quick ]; then
    shift
    [ "$#" -gt 0 ] || set -- ./internal/... ./schemas
    exec go test -short "$@"
fi

optional need zsh zsh
optional need fish fish
[ -e /usr/share/bash-completion/bash_completion ] || optional install_package bash-completion
python3 -c 'import yaml' 2>/dev/null || optional install_package python3-yaml

[ "$#" -gt 0 ] || set -- ./...
# Otherwise every program with the race detector sleeps for a second before it exits.
export GORACE="atexit_sleep_ms=0 ${GORACE:-}"
# hack/lint.sh runs vet, which here would analyze all dependencies again for the race build.
# The script tests alone can exceed Go's default of ten minutes on a small machine.
exec go test -race -vet=off -timeout 40m "$@"
