#!/usr/bin/env bash
# Rewrites every file that is generated from the code: the schemas, the Action's metadata, the reference pages, the example workflows
# and the golden files. With --manual, it also redraws the manual's excerpts of output, which takes some minutes. Read the diff afterwards.
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

# Each package embeds or reads the files of those before it.
generate() { GITOPSCTR_TESTS=long bash hack/test.sh -count=1 "$@" -update; }
generate -tags light ./internal/api/resource -run TestPublishedSchemas
generate -tags light ./internal/cmd/{params,cli} -run 'TestFilesAreCurrent|ReferenceIsCurrent'
generate ./internal/scaffold/workflowfile -run TestExample
generate -tags light ./internal/report/markdown ./internal/cmd/action

# The shop's workflow is that of a repository which has only the example.
shop=$(mktemp -d)
trap 'rm -rf "$shop"' EXIT
git ls-files -z examples/shop | tar --null --files-from - --create | tar --extract --strip-components 2 --directory "$shop"
rm "$shop/.github/workflows/gitopsctr.yml"
git -C "$shop" init --quiet --initial-branch main
go run . --repository "$shop" create workflow >/dev/null 2>"$shop/log" || { cat "$shop/log" >&2; exit 1; }
cp "$shop/.github/workflows/gitopsctr.yml" examples/shop/.github/workflows/

if [ "${1:-}" = --manual ]; then
    GITOPSCTR_TESTS=full bash hack/test.sh --all -count=1 -tags light ./test/scripts -run 'TestPictures|TestScripts/manual' -redraw
fi
