#!/usr/bin/env bash
# Compares gitopsctr with Terragrunt, using the AWS provider against moto on loopback. Needs terraform and micromamba.
# It runs four independent modules as Terraform Units and as Terragrunt Units, one and twelve modules, and a graph of seven.
# Arguments go to go test: -bench 'Terragrunt$', -bench TerragruntUnits, -bench ManyModules or -bench Graph selects one.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

for tool in terraform micromamba; do
    command -v "$tool" >/dev/null || { echo "$tool is not on PATH" >&2 && exit 1; }
done
original_path=$PATH
need_terragrunt
need_conda providers aws-6.46.0 terraform-provider-aws=6.46.0
need_conda moto 5.1.22 moto=5.1.22 flask flask-cors

PATH=$original_path:$PATH GITOPSCTR_BENCH_PROVIDERS=$tools_dir/providers-aws-6.46.0/plugins \
    go test -v -run - -bench 'Terragrunt|ManyModules' -benchtime 1x -timeout 90m "$@" ./test/bench
