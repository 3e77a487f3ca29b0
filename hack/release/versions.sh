#!/usr/bin/env bash
# Prints the versions of the workflows' tools as step outputs: the Go release of the image, and the others as the tests use them.
# Releases use the latest cosign and GoReleaser, which may be newer than the builds of conda-forge that the tests install.
# go.mod does not name that Go release, because every clone with an older one would then download a toolchain.
set -euo pipefail
cd "$(dirname "$0")/../.."

sed -nE 's/^FROM golang:([0-9.]+).*/go=\1/p' Dockerfile
echo cosign=v3.1.7
echo goreleaser=v2.20.7
sed -n 's/^SYFT_VERSION=/syft=v/p' hack/lib/tools.sh
sed -nE 's/^OLD_TERRAFORM_VERSION=([0-9.]+).*/terraform=\1/p' hack/lib/tools.sh
