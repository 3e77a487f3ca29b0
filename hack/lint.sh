#!/usr/bin/env bash
# Runs all static checks.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
# shellcheck source=hack/lib/suites.sh
. hack/lib/suites.sh

tools_for_lint

# All clones share one cache, because analyzing the dependencies takes minutes. But a cached finding has the absolute path of its file,
# in which the linter looks for nolint comments. So the entries that name another clone are removed.
export GOLANGCI_LINT_CACHE=${GOLANGCI_LINT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/gitopsctr/lint}
clones=$GOLANGCI_LINT_CACHE.clones
mkdir -p "$GOLANGCI_LINT_CACHE"
grep -qsxF "$PWD/" "$clones" || echo "$PWD/" >>"$clones"
if others=$(grep -vxF "$PWD/" "$clones"); then
    { grep -rlF --null "$others" "$GOLANGCI_LINT_CACHE" || true; } | xargs -0 rm -f
fi

unformatted=$(gofmt -l .)
if [ -n "$unformatted" ]; then
    printf 'not formatted, run gofmt -w on:\n%s\n' "$unformatted" >&2
    exit 1
fi
go mod tidy -diff
GOMEMLIMIT=6GiB golangci-lint run ./... # it holds the syntax of all dependencies
GOFLAGS="$GOFLAGS -tags=light" golangci-lint run ./internal/cmd/app # the tag replaces a file
shellcheck entrypoint.sh .ci/run bin/* hack/*.sh hack/*/*.sh test/scripts/tools/*
actionlint .github/workflows/*.yml examples/workflows/*.yml examples/shop/.github/workflows/*.yml
