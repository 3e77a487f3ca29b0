#!/bin/bash
# Prepares what a container action lacks, then becomes gitopsctr: exec, so that the runner's signals reach it directly.
#
# It has to be bash: inputs come as variables like INPUT_GITHUB-TOKEN, and dash, Debian's sh, drops from the environment
# every name that is no identifier.
#
#   no arguments   run the Action: inputs from INPUT_*, outputs to GITHUB_OUTPUT
#   arguments      run that command of the CLI: docker run … IMAGE status --environment dev
set -eu

# action.yml names this script, so the runner ignores a step's "with: entrypoint". Honour it here. It is unset first,
# because a wrapper may call this script again.
if [ -n "${INPUT_ENTRYPOINT:-}" ]; then
    set -- "$INPUT_ENTRYPOINT" "$@"
    unset INPUT_ENTRYPOINT
    exec "$@"
fi

# The runner sets HOME to a folder it mounts. Elsewhere it may be unset, or belong to another user (docker run --user).
if [ ! -d "${HOME:-}" ] || [ ! -w "${HOME:-}" ]; then
    HOME=$(mktemp -d)
    export HOME
fi

if [ "$#" -eq 0 ]; then
    set -- action
    export IN_GITOPSCTR_CONTAINER=true # the error about a missing program then names the host variant
fi
exec gitopsctr "$@"
