#!/usr/bin/env bash
# Pulls the Dockerfile's base images. Without a registry, it builds substitutes from Debian packages, the local Go and the tests' OpenTofu.
# Substitutes are for tests: never publish an image that was built on one.
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh

# The image of a stage of the Dockerfile.
image_of() { sed -n "s/^FROM \(.*\) AS $1\$/\1/p" Dockerfile; }

have() { docker image inspect "$1" >/dev/null 2>&1; }

debian_root() { # DIRECTORY SUITE [PACKAGES]
    need debootstrap debootstrap
    # Exclude documentation except for the copyright files, as the slim images do.
    mkdir -p "$1/etc/dpkg/dpkg.cfg.d"
    printf 'path-exclude /usr/share/%s/*\n' doc info locale man >"$1/etc/dpkg/dpkg.cfg.d/docker"
    echo 'path-include /usr/share/doc/*/copyright' >>"$1/etc/dpkg/dpkg.cfg.d/docker"
    debootstrap --variant=minbase ${3:+--include="$3"} "$2" "$1" >"$1.log" 2>&1 || { tail -n 20 "$1.log" >&2; return 1; }
    rm -rf "$1"/var/cache/apt/* "$1"/var/lib/apt/lists/* "$1"/usr/share/{info,locale,man}/*
    find "$1/usr/share/doc" -type f ! -name copyright -delete
    # Copy the host's additional CA certificates, which a proxy may require.
    if compgen -G '/usr/local/share/ca-certificates/*.crt' >/dev/null; then
        mkdir -p "$1/usr/local/share/ca-certificates"
        cp /usr/local/share/ca-certificates/*.crt "$1/usr/local/share/ca-certificates/"
        [ ! -x "$1/usr/sbin/update-ca-certificates" ] || chroot "$1" update-ca-certificates >/dev/null 2>&1
    fi
}

work=
trap '[ -z "$work" ] || rm -rf "$work"' EXIT

base=$(image_of base)
go=$(image_of go)
tofu=$(image_of tofu)

for image in "$base" "$go" "$tofu"; do
    have "$image" || timeout 300 docker pull --quiet "$image" || echo "base-images.sh: $image cannot be pulled; making a stand-in" >&2
done

if ! have "$base"; then
    work=$(mktemp -d)
    suite=${base#*:} # debian:SUITE-DATE-slim
    debian_root "$work/base" "${suite%%-*}"
    tar -C "$work/base" -c . | docker import --change 'CMD ["bash"]' - "$base" >/dev/null
    rm -rf "$work"
fi

if ! have "$go"; then
    work=$(mktemp -d)
    debian_root "$work/go" bookworm ca-certificates
    mkdir -p "$work/go/usr/local"
    cp -R "$(go env GOROOT)" "$work/go/usr/local/go"
    tar -C "$work/go" -c . | docker import \
        --change 'ENV PATH=/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
        --change 'ENV GOTOOLCHAIN=local' - "$go" >/dev/null
    rm -rf "$work"
fi

if ! have "$tofu"; then
    need_tofu || { echo "base-images.sh: install micromamba or OpenTofu" >&2; exit 1; }
    work=$(mktemp -d)
    install -D "$(command -v tofu)" "$work/usr/local/bin/tofu"
    version=$(tofu version | sed -n 's/^OpenTofu v//p') # it may differ from the tag's
    tar -C "$work" -c . | docker import --change "LABEL stand-in-version=$version" - "$tofu" >/dev/null
    rm -rf "$work"
fi
docker image ls --format '{{.Repository}}:{{.Tag}} {{.Size}}' | grep -Fe "$base" -e "$go" -e "$tofu"
