#!/usr/bin/env bash
# Runs a command with BUILD_IMAGE set: with-build-cache.sh COMMAND [ARGUMENT…]
# That image is the Dockerfile's Go image with the modules and this machine's compiled packages, which a test build then does not
# compile again. Go ignores them if the image has another version of Go or another platform. Releases do not use it.
# The dependencies take more than 2 GB and rarely change, so they are an image of their own. Earlier builds are removed.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

export BUILD_IMAGE=gitopsctr:build-cache
dependency_image=gitopsctr:build-dependencies
go_image=$(sed -n 's/^FROM \(.*\) AS go$/\1/p' Dockerfile)
cache=$(go env GOCACHE)
label=gitopsctr.test-build # the stages of the Dockerfile inherit it

packages=$(go list -export -deps -f '{{if and .Module .Module.Main}}own{{else}}dependency{{end}} {{.Export}}' .)
own_archives=$(sed -n "s|^own $cache/||p" <<<"$packages" | sort -u)
dependency_archives=$(sed -n "s|^dependency $cache/||p" <<<"$packages" | sort -u)

# Each image has the label with a checksum of its content.
dependency_content=$(cksum <<<"$go_image $(cat go.mod) $dependency_archives" | tr ' ' -)
content=$(cksum <<<"$dependency_content $own_archives" | tr ' ' -)

content_of() { docker image inspect --format "{{index .Config.Labels \"$label\"}}" "$1" 2>/dev/null; }

# cache_files ARCHIVES: prints each archive HASH-d, and the entries of the cache that name its hash.
cache_files() {
    echo "$1"
    (cd "$cache" && grep -rlF --include='*-a' -f <(sed -E 's|.*/(.*)-d$|\1|' <<<"$1") .)
}

# add_archives IMAGE ARCHIVES TAG FLAG…: tags a copy of an image that has these archives in its cache. The flags go to docker commit.
add_archives() (
    container=$(docker create "$1" true)
    trap 'docker rm "$container" >/dev/null' EXIT
    # Go updates the time of an entry that is an hour old, which would copy it into another layer. This image may be used for longer.
    cache_files "$2" | tar -C "$cache" -c --mtime='+10 years' -T - | docker cp - "$container:/opt"
    docker commit "${@:4}" "$container" "$3" >/dev/null
)

remove_earlier_builds() {
    docker image prune --force --filter "label=$label" --filter "label!=$label=$content" >/dev/null
}

remove_images() {
    docker image rm --force "$@" >/dev/null 2>&1 || true
    remove_earlier_builds
}

# The flags of a package are part of its key in the cache. With -trimpath, its directory is not.
if [ "$(content_of "$dependency_image")" != "$dependency_content" ]; then
    remove_images "$BUILD_IMAGE" "$dependency_image"
    add_archives "$go_image" "$dependency_archives" "$dependency_image" --change "LABEL $label=unfinished" --change 'ENV GOCACHE=/opt'
    docker build --quiet --force-rm --target modules --build-arg "BUILD_IMAGE=$dependency_image" \
        --label "$label=$dependency_content" --tag "$dependency_image" . >/dev/null
fi
if [ "$(content_of "$BUILD_IMAGE")" != "$content" ]; then
    remove_images "$BUILD_IMAGE"
    add_archives "$dependency_image" "$own_archives" "$BUILD_IMAGE" --change "LABEL $label=$content" --change "ENV GOFLAGS=\"$GOFLAGS\""
fi

"$@"
remove_earlier_builds # the command may have taken the tag of one
