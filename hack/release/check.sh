#!/usr/bin/env bash
# Builds a release without publishing it, and checks its archives, checksums, SBOMs, signature and tags.
#   hack/release/check.sh                all platforms
#   hack/release/check.sh linux/amd64    some of them
set -euo pipefail
cd "$(dirname "$0")/../.."
# shellcheck source=hack/lib/tools.sh
. hack/lib/tools.sh
unset GOFLAGS # those of the tests
need_conda release "$GORELEASER_VERSION" "goreleaser=$GORELEASER_VERSION"
need_attesters
need unzip unzip
need_terraform

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ "$#" -gt 0 ]; then
    platforms=$(printf '%s,' "$@")
    bash hack/release/archive.sh "${platforms%,}" --snapshot
else
    goreleaser release --snapshot --clean --timeout 3h
fi
(cd "$work" && COSIGN_PASSWORD='' cosign generate-key-pair)
COSIGN_PASSWORD='' COSIGN_KEY="$work/cosign.key" bash hack/release/sign.sh dist

cd dist
sha256sum --check checksums.txt
cosign verify-blob --key "$work/cosign.pub" --insecure-ignore-tlog --bundle checksums.txt.sigstore.json checksums.txt
for archive in *.tar.gz *.zip; do
    [ -e "$archive" ] || continue
    test -s "$archive.sbom.json"
    case $archive in
    *.zip) unzip -Z1 "$archive" ;;
    *) tar -tf "$archive" ;;
    esac | sed 's/\.exe$//' >"$work/files"
    for file in gitopsctr LICENSE README.md man/gitopsctr.1 completions/gitopsctr.{bash,fish,zsh}; do
        grep -qx "$file" "$work/files" || {
            echo "$archive has no $file" >&2
            exit 1
        }
    done
    echo "$archive: $(wc -l <"$work/files") files, complete"
done

git clone --quiet --no-tags .. "$work/clone"
cp checksums.txt "$work"
(cd "$work/clone" && bash hack/tag-release.sh v0.0.0 "example.test/gitopsctr@sha256:$(printf '%064d' 0)" "$work/checksums.txt")

native=gitopsctr_0.0.0_$(go env GOHOSTOS)_$(go env GOHOSTARCH).tar.gz
if [ -e "$native" ]; then
    tar -xzf "$native" -C "$work" gitopsctr
    (cd "$work" && ./gitopsctr version && ./gitopsctr demo --dir demo)
fi
