#!/usr/bin/env bash
# Runs a test binary for go test -exec, and appends its CPU seconds and its package's directory to the file in GITOPSCTR_PACKAGE_TIMES.
# The seconds include the programs that the tests have started and waited for.
set -uo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)

TIMEFORMAT="%1U %1S ${PWD#"$root"/}"
# Only the report of time goes to the file.
{ time "$@" 2>&3 3>&-; } 3>&2 2>>"$GITOPSCTR_PACKAGE_TIMES"
