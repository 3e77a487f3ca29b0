#!/usr/bin/env bash
# Tests the image driver with a real registry, and builds one image on two fresh BuildKit daemons. The latter needs root, and
# compiles buildkitd on first use. Arguments go to go test.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

need docker-registry docker-registry
optional need_attesters
if [ "$(id -u)" -eq 0 ]; then
    optional need_buildkit
fi
export GITOPSCTR_TESTS=full GITOPSCTR_TEST_REGISTRY=docker-registry
exec bash hack/with-docker.sh go test -tags buildkit -count=1 -timeout 20m "$@" ./internal/driver/ociimages
