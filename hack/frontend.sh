#!/usr/bin/env bash
# Tests the frontend example with Node.js 24, Chromium and an S3 server, which it installs. Arguments go to go test.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/tools.sh
. hack/tools.sh

need git git
need_node
command -v google-chrome >/dev/null || need chromium chromium
need_go versitygw github.com/versity/versitygw/cmd/versitygw "$VERSITYGW_VERSION"

export npm_config_cache=$tools_dir/npm-cache
GITOPSCTR_TEST_FRONTEND=1 go test -count=1 -timeout 15m "$@" ./test/frontend
