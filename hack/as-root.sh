#!/usr/bin/env bash
# Runs a test binary as root: as-root.sh COMMAND [ARGUMENT…]
# hosttest.Root calls it for the tests that need root, if GITOPSCTR_TEST_AS_ROOT names it. It needs sudo without a password.
set -euo pipefail

# sudo resets the environment. Without the user's HOME, root leaves no files there.
variables=()
for name in PATH CI GORACE "${!GITOPSCTR_TEST@}"; do
    [ -z "${!name:-}" ] || variables+=("$name=${!name}")
done
exec sudo -n env "${variables[@]}" "$@"
