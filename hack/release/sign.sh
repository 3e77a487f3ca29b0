#!/usr/bin/env bash
# sign.sh DIRECTORY: lists the archives and SBOMs of a release in checksums.txt, and signs that file with the workflow's identity, or
# offline with $COSIGN_KEY.
set -euo pipefail
shopt -s nullglob
cd "$1"
sha256sum gitopsctr_*.tar.gz* gitopsctr_*.zip* >checksums.txt
if [ -n "${COSIGN_KEY:-}" ]; then
    exec cosign sign-blob --yes --key "$COSIGN_KEY" --tlog-upload=false --use-signing-config=false --bundle checksums.txt.sigstore.json checksums.txt
fi
exec cosign sign-blob --yes --bundle checksums.txt.sigstore.json checksums.txt
