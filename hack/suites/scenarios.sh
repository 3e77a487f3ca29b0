#!/usr/bin/env bash
# Runs the tests of all packages named scenarios, as go test would, but links them into one program. Each of them needs nearly the whole
# product, so go test spends more time on linking most of them than on their tests. Arguments go to that program, such as -test.v.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh
# shellcheck source=hack/lib/packages.sh
. hack/lib/packages.sh

# print_imports: compiles the packages with their tests, and prints the file of each and of its dependencies for -importcfg.
print_imports() {
    go list -tags light -export -deps -test -f '{{if .Export}}packagefile {{.ImportPath}}={{.Export}}{{end}}' "${packages[@]}" |
        sed 's/ \[.*\]=/=/'
}

# print_main: prints a program that runs the tests of the package in SCENARIOS. It lists fuzzers, examples, TestMain and the tests of an
# external test package too. It cannot run those, and so does not compile instead of omitting them.
print_main() {
    local i directory files
    echo 'package main; import ("os"; "regexp"; "testing")'
    for i in "${!packages[@]}"; do
        echo "import p$i \"${packages[i]}\""
    done
    echo 'var tests = map[string][]testing.InternalTest{'
    i=0
    go list -tags light -find -f '{{.Dir}}|{{join .TestGoFiles " "}} {{join .XTestGoFiles " "}}' "${packages[@]}" |
        while IFS='|' read -r directory files; do
            echo "\"${packages[i]}\": {"
            # shellcheck disable=SC2086 # one word for each file
            (cd "$directory" && sed -En "s/^func ((Test|Fuzz|Example)[^(]*)\(.*/{\"\1\", p$i.\1},/p" $files)
            echo '},'
            i=$((i + 1))
        done
    echo '}'
    echo 'func main() { testing.Main(regexp.MatchString, tests[os.Getenv("SCENARIOS")], nil, nil) }'
}

link_program() {
    print_imports >"$work/imports"
    print_main >"$work/main.go"
    go tool compile -p main -importcfg "$work/imports" -o "$work/main.a" "$work/main.go"
    go tool link -s -w -X testing.testBinary=1 -importcfg "$work/imports" -o "$work/scenarios.test" "$work/main.a"
}

# run_package ARGUMENT… PACKAGE: runs the tests of one package in its directory. In .ci/run, it records their CPU time.
run_package() {
    local package=${!#} output command=("$work/scenarios.test" -test.timeout=80m -test.paniconexit0 -test.parallel=2 "${@:1:$#-1}")
    [ -z "${GITOPSCTR_PACKAGE_TIMES:-}" ] || command=("$PWD/hack/lib/time-package.sh" "${command[@]}")
    if ! output=$(cd "internal/${package#*/internal/}" && SCENARIOS=$package "${command[@]}" 2>&1); then
        printf '%s\nFAIL\t%s\n' "$output" "$package"
        return 1
    fi
    [ "$output" = PASS ] || echo "$output"
    printf 'ok  \t%s\n' "$package"
}

tools_for_test
export GITOPSCTR_TESTS=${GITOPSCTR_TESTS:-long}
mapfile -t packages < <(scenario_packages)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
link_program

# The packages keep all processors busy, and their heaps are small. A second thread and more collections would add a tenth to the CPU time.
export work GOMAXPROCS=1 GOGC=1600 GOMEMLIMIT=1GiB
export -f run_package
printf '%s\n' "${packages[@]}" | xargs -n 1 -P "$(getconf _NPROCESSORS_ONLN)" bash -c 'run_package "$@"' bash "$@"
