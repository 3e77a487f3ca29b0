#!/usr/bin/env bash
# Tests KubernetesManifests and HelmRelease with pods that really run, on the node of hack/with-node.sh.
# Arguments go to the test binary, as in: bash hack/suites/pods.sh -test.run TestRollouts/slow-start
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

go test -c -o "$work/pods.test" ./test/pods # the node cannot download modules

# The tests mostly wait for restarts, so far more of them run at once than there are processors.
GITOPSCTR_TESTS=full bash hack/with-node.sh "$work/pods.test" -test.parallel 16 -test.timeout 40m "$@"
