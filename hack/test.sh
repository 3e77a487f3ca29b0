#!/usr/bin/env bash
# Runs the tests. Further arguments go to go test.
#   hack/test.sh                                each operation once, references, Receipts and the stored bytes; installs only OpenTofu
#   hack/test.sh --package internal/notify      all tests in and below a directory, with the smallest build that they need
#   hack/test.sh -run Name ./internal/engine    one test
#   hack/test.sh --cover                        the long tests too, and their coverage of the core layers
#   hack/test.sh --all                          the long tests too, unless they need a server; installs their tools, some of them as root
#   hack/test.sh --all ./test/scripts           the same for some packages
#   hack/test.sh --race ./internal/engine       the same with the race detector
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh
# shellcheck source=hack/lib/packages.sh
. hack/lib/packages.sh

# The default on macOS is behind a symbolic link, and too long for the paths of sockets.
[ "$(uname)" != Darwin ] || export TMPDIR=/private/tmp

# The race detector needs cgo. With cgo, Kustomize's support for Go plugins, which is never enabled, makes every link slow.
race=(-race -tags kustomize_disable_go_plugin_support)

# Tests that need another tool are skipped, also in CI, unless the caller has installed all tools with tools_for_test.
test_with_tofu() {
    need_terraform
    [ "${GITOPSCTR_TEST_TOOLS:-}" = all ] || unset CI
    go test -timeout 80m "$@"
}

# cover: fails if the tests execute less than 75% of the statements of a core layer. The scripts' processes count too.
cover() {
    local layers=(api project state deploy engine inspect) packages profile=${TMPDIR:-/tmp}/gitopsctr-coverage.out
    packages=$(printf './internal/%s/...,' "${layers[@]}")
    tools_for_test
    # shellcheck disable=SC2046 # one word for each package
    GITOPSCTR_TESTS=long test_with_tofu -tags light -coverpkg "${packages%,}" -coverprofile "$profile" "$@" \
        $(light_packages | grep -E '/internal/|/test/(model|scripts)$') |
        sed 's/[[:space:]]coverage: .*//'
    echo "To see the lines: go tool cover -html $profile"
    # Each test binary lists each block: FILE:RANGE STATEMENTS COUNT
    awk 'NR > 1 {
        split($1, path, "/")
        if (!listed[$1]++) total[path[5]] += $2
        if ($3 && !executed[$1]++) covered[path[5]] += $2
    }
    END {
        for (layer in total) {
            printf "%-8s %.1f%% of %d statements\n", layer, 100 * covered[layer] / total[layer], total[layer]
            if (covered[layer] < 0.75 * total[layer]) low = 1
        }
        exit low
    }' "$profile" | sort
}

# test_all ARGUMENT…: runs the long tests too, with their tools.
test_all() {
    tools_for_test
    GITOPSCTR_TESTS=${GITOPSCTR_TESTS:-long} go test -timeout 80m "${@:-./...}"
}

# test_package DIRECTORY ARGUMENT…: the light build compiles and links several times as fast.
test_package() {
    local directory=${1:?name the directory of a package} tags=light
    local pattern=./${directory#./}
    pattern=${pattern%/}/...
    if grep -Eq "$heavy_packages" <<<"$(go list -e -find "$pattern")"; then tags=; fi
    test_all -tags "$tags" "$pattern" "${@:2}"
}

case ${1:-} in
'')
    packages=$(readme_packages)
    # shellcheck disable=SC2086 # one word for each package
    GOFLAGS=$readme_flags test_with_tofu -tags light $packages
    ;;
--cover) cover "${@:2}" ;;
--all) test_all "${@:2}" ;;
--package) test_package "${@:2}" ;;
--race)
    shift
    tools_for_test
    # Otherwise every program with the race detector sleeps for a second before it exits.
    export GORACE="atexit_sleep_ms=0 ${GORACE:-}"
    # Otherwise the programs that tests start get one processor, and start fewer goroutines.
    GOMAXPROCS=$(getconf _NPROCESSORS_ONLN) && export GOMAXPROCS
    GITOPSCTR_TESTS=${GITOPSCTR_TESTS-long} CGO_ENABLED=1 go test "${race[@]}" -timeout 80m "${@:-./...}"
    ;;
*) test_with_tofu "$@" ;;
esac
