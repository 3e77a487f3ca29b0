#!/usr/bin/env bash
# Compares gitopsctr with Terragrunt, using the AWS provider against moto on loopback. Needs micromamba.
# It prints the table of docs/internals/performance.md: the medians of three alternating runs, with their range. Each run of all rows takes
# 15 to 40 minutes on two idle cores. Arguments go to go test: -short checks the benchmark without a provider, -bench Terragrunt/one selects
# the rows of one module, and -benchtime 1x makes a single run.
#
#   PROVIDERS  a filesystem mirror that holds the AWS provider (default: install it from conda-forge)
#   GODEBUG    cpu.sha=off measures as on an x86 processor without SHA instructions
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

command -v micromamba >/dev/null || { echo "micromamba is not on PATH" >&2 && exit 1; }
need_terragrunt
need_moto
need_new_terraform
if [ -z "${PROVIDERS:-}" ]; then
    (need_conda providers aws-6.46.0 terraform-provider-aws=6.46.0)
    PROVIDERS=$tools_dir/providers-aws-6.46.0/plugins
fi

PATH=$(dirname "$GITOPSCTR_TEST_NEW_TERRAFORM"):$PATH GITOPSCTR_BENCH_PROVIDERS=$PROVIDERS \
    go test -v -run - -bench Terragrunt -benchtime 3x -timeout 6h "$@" ./test/bench
