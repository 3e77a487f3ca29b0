#!/usr/bin/env bash
# Tests the frontend example and other build layouts with real package managers, Chromium and an S3 server, which it installs.
# Arguments go to go test.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

tools_for_frontend

registry=$(npm config get registry)
export npm_config_registry=$registry COREPACK_NPM_REGISTRY=${registry%/} YARN_NPM_REGISTRY_SERVER=${registry%/}

GITOPSCTR_TESTS=full GITOPSCTR_TEST_FRONTEND=1 go test -count=1 -timeout 30m "$@" ./test/frontend
