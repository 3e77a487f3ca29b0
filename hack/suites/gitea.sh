#!/usr/bin/env bash
# Installs Gitea and tests a team's workflow against it. Arguments go to go test.
# GITOPSCTR_SCREENSHOTS=DIRECTORY saves screenshots, if Chromium is installed.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

tools_for_gitea

go test -tags gitea -count=1 -timeout 80m "$@" ./test/gitea
