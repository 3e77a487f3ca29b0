#!/usr/bin/env bash
# Images with the real things: all tests of the driver with Debian's registry, and one image on two new BuildKits. The latter wants
# root, and builds buildkitd the first time. Arguments go to go test.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/tools.sh
. hack/tools.sh

need docker-registry docker-registry
optional need_attesters
if [ "$(id -u)" -eq 0 ]; then
    optional need_buildkit
fi
export GITOPSCTR_TEST_REGISTRY=docker-registry
exec go test -tags buildkit -count=1 -timeout 20m "$@" ./internal/driver/ociimages
