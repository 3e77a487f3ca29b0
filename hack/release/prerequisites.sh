#!/usr/bin/env bash
# Checks that a release can succeed before the Release workflow pushes anything, and prints the step outputs registry and image.
# It reads the variables that the workflow sets for it.
set -euo pipefail

fail() {
    echo "::error::$1" >&2
    exit 1
}

# shellcheck source=hack/release/name.sh
. "$(dirname "$0")/name.sh"

[[ $GITHUB_REF == "refs/heads/$DEFAULT_BRANCH" ]] || fail "run this workflow on $DEFAULT_BRANCH"
[[ $VERSION =~ ^v[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "give a version such as v1.2.3"
[[ -z $(git tag --list "$VERSION") ]] || fail "$VERSION has a tag already; give a new version"
[[ $name =~ ^[a-z0-9]+((\.|_|__|-+|/)[a-z0-9]+)*$ ]] || fail "$name is not the name of an image; set the repository variable IMAGE_NAME"
[[ $registry == ghcr.io || $HAS_PASSWORD == true ]] ||
    fail "$registry does not take the job's token; set the repository secrets IMAGE_USERNAME and IMAGE_PASSWORD"
[[ $PRIVATE != true || -n ${IMAGE_REGISTRY:-} ]] ||
    fail "runners cannot download the image of a private repository; set the repository variable IMAGE_REGISTRY, see docs/installation.md#a-private-copy"
