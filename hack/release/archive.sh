#!/usr/bin/env bash
# archive.sh OS/ARCH[,OS/ARCH…] [FLAG…]: builds the archives of some platforms, with their SBOMs, in dist. The flags are for GoReleaser.
# Its free edition has no flag that limits a release to some platforms, so it gets an edited copy of the configuration.
set -euo pipefail

config=$(mktemp)
trap 'rm -f "$config"' EXIT
sed -e "s/^    goos: .*/    targets: [${1//\//_}]/" -e '/^    goarch:/d' .goreleaser.yaml >"$config"
goreleaser release --clean --skip=publish --config "$config" "${@:2}"
