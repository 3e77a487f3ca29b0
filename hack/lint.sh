#!/usr/bin/env bash
# Runs all static checks.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

tools_for_lint

unformatted=$(gofmt -l .)
if [ -n "$unformatted" ]; then
    printf 'not formatted, run gofmt -w on:\n%s\n' "$unformatted" >&2
    exit 1
fi
go mod tidy -diff
go test -run TestProgramFitsOtherSystems ./internal/architecture
GOMEMLIMIT=6GiB golangci-lint run ./... # it holds the syntax of all dependencies
golangci-lint run --build-tags faults ./test/faults # the tag replaces a file
shellcheck entrypoint.sh .ci/run bin/* hack/*.sh hack/*/*.sh test/scripts/tools/*
actionlint .github/workflows/*.yml examples/workflows/*.yml examples/shop/.github/workflows/*.yml
