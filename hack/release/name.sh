#!/usr/bin/env bash
# Prints the step outputs registry and image. Each job of the Release workflow that needs them runs this script, because the runner drops
# a job's output that contains a secret, and on Docker Hub the image's name contains IMAGE_USERNAME.
set -euo pipefail

registry=${IMAGE_REGISTRY:-ghcr.io}
name=$(tr '[:upper:]' '[:lower:]' <<<"${IMAGE_NAME:-$GITHUB_REPOSITORY}")

echo "registry=$registry"
echo "image=$registry/$name"
