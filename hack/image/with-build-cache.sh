#!/usr/bin/env bash
# Runs a command with BUILD_IMAGE set: with-build-cache.sh COMMAND [ARGUMENT…]
# That image is the Dockerfile's Go image with this machine's compiled packages, which a test build then does not compile again.
# Go ignores them if the image has another version of Go or another platform. Releases do not use it.
# A build on that image takes about 3 GB, so this script removes the untagged images of earlier ones.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

go_image=$(sed -n 's/^FROM \(.*\) AS go$/\1/p' Dockerfile)
cache=$(go env GOCACHE)
archives=$(go list -export -deps -f '{{.Export}}' . | sed "s|^$cache/||" | sort -u)

# The files of the cache: each archive HASH-d, and the entries that name its hash.
cache_files() {
    echo "$archives"
    (cd "$cache" && grep -rlF --include='*-a' -f <(sed -E 's|.*/(.*)-d$|\1|' <<<"$archives") .)
}

export BUILD_IMAGE=gitopsctr:build-cache
content=$(cksum <<<"$go_image $PWD $archives" | tr ' ' -)
label=gitopsctr.test-build # the stages of the Dockerfile inherit it

remove_earlier_builds() {
    docker image prune --force --filter "label=$label" --filter "label!=$label=$content" >/dev/null
}

if [ "$(docker image inspect --format '{{.Comment}}' "$BUILD_IMAGE" 2>/dev/null)" != "$content" ]; then
    docker image rm --force "$BUILD_IMAGE" >/dev/null 2>&1 || true
    remove_earlier_builds
    container=$(docker create "$go_image" true)
    trap 'docker rm "$container" >/dev/null' EXIT
    # Go updates the time of an entry that is an hour old, which would copy it into another layer.
    cache_files | tar -C "$cache" -c --mtime=now -T - | docker cp - "$container:/opt"
    # The directory and the flags of a package are part of its key in the cache.
    docker commit --message "$content" --change "LABEL $label=$content" \
        --change 'ENV GOCACHE=/opt' --change "ENV GOMODCACHE=$(go env GOMODCACHE)" \
        --change "ENV SOURCE_DIR=\"$PWD\"" --change "ENV GOFLAGS=\"$GOFLAGS\"" "$container" "$BUILD_IMAGE" >/dev/null
fi

"$@"
remove_earlier_builds # the command may have taken the tag of one
