#!/usr/bin/env bash
# Installs the tools of suites without running them: hack/install.sh lint test e2e frontend gitea kube pods shop
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

# With a trap, Bash finishes the current installation before it exits.
trap 'exit 143' TERM

for suite; do
    ("tools_for_$suite")
done
