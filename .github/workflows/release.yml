# Run this workflow on the default branch to make a release. It creates the tags last, because they pin what it builds:
#   image     linux/amd64 and linux/arm64, with SBOM and provenance, attested
#   binaries  archives with SBOM and signed checksums, attested
#   publish   v1.2.3, v1.2 and v1 at a commit that names the image by digest and the archives by checksum
#   manual    the release's version of the manual, on GitHub Pages
#
# It needs no configuration: the image goes to GitHub's registry under this repository's name. For another place, set the repository
# variables IMAGE_REGISTRY (its host) and IMAGE_NAME, and the secrets IMAGE_USERNAME and IMAGE_PASSWORD.
name: Release

on:
  workflow_dispatch:
    inputs:
      version:
        description: Version to release, such as v1.2.3
        required: true

env:
  VERSION: ${{ inputs.version }}
  IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}
  IMAGE_NAME: ${{ vars.IMAGE_NAME }}
  # Private repositories have attestations only with GitHub Enterprise Cloud.
  ATTEST: ${{ !github.event.repository.private || github.event.enterprise != null }}

permissions: {}

concurrency:
  group: release
  cancel-in-progress: false

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write
      packages: read
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Check the prerequisites
        id: prerequisites
        env:
          DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
          PRIVATE: ${{ github.event.repository.private }}
          HAS_PASSWORD: ${{ secrets.IMAGE_PASSWORD != '' }}
        run: bash hack/release/prerequisites.sh >>"$GITHUB_OUTPUT"
      - name: Check the login to the registry
        uses: docker/login-action@v4
        with:
          registry: ${{ steps.prerequisites.outputs.registry }}
          username: ${{ secrets.IMAGE_USERNAME || github.actor }}
          password: ${{ secrets.IMAGE_PASSWORD || github.token }}
      # The job's token can push a tag only if its workflow files are on some branch, and main may change them during the build.
      - name: Keep the source commit on a branch
        run: git push --force origin "HEAD:refs/heads/releasing/$VERSION"

  # Each platform is built on its own kind of machine: emulation would take hours.
  platform:
    needs: check
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: name
        run: bash hack/release/name.sh >>"$GITHUB_OUTPUT"
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ steps.name.outputs.registry }}
          username: ${{ secrets.IMAGE_USERNAME || github.actor }}
          password: ${{ secrets.IMAGE_PASSWORD || github.token }}
      - id: build
        uses: docker/build-push-action@v7
        with:
          context: .
          target: full
          platforms: linux/${{ matrix.arch }}
          build-args: |
            VERSION=${{ inputs.version }}
            RELEASE=${{ github.repository }}@${{ inputs.version }}
          labels: |
            org.opencontainers.image.source=${{ github.server_url }}/${{ github.repository }}
            org.opencontainers.image.revision=${{ github.sha }}
            org.opencontainers.image.version=${{ inputs.version }}
            org.opencontainers.image.licenses=Apache-2.0
          sbom: true
          provenance: mode=max
          # Pushed without a tag; the next job joins the two under one.
          outputs: type=image,name=${{ steps.name.outputs.image }},push-by-digest=true,name-canonical=true,push=true
      # The same without the Docker client: 100 MB less to pull for those who build no images.
      - id: slim
        uses: docker/build-push-action@v7
        with:
          context: .
          target: slim
          platforms: linux/${{ matrix.arch }}
          build-args: |
            VERSION=${{ inputs.version }}
            RELEASE=${{ github.repository }}@${{ inputs.version }}
          sbom: true
          provenance: mode=max
          outputs: type=image,name=${{ steps.name.outputs.image }},push-by-digest=true,name-canonical=true,push=true
      - name: Hand the digests on
        env:
          DIGEST: ${{ steps.build.outputs.digest }}
          SLIM: ${{ steps.slim.outputs.digest }}
        run: |
          mkdir -p digests/full digests/slim
          touch "digests/full/${DIGEST#sha256:}" "digests/slim/${SLIM#sha256:}"
      - uses: actions/upload-artifact@v7
        with:
          name: digest-${{ matrix.arch }}
          path: digests
          if-no-files-found: error

  image:
    needs: platform
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
      # Both for signing the attestation.
      id-token: write
      attestations: write
      # For the storage record of an attestation that is pushed to the registry.
      artifact-metadata: write
    outputs:
      digest: ${{ steps.join.outputs.digest }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: name
        run: bash hack/release/name.sh >>"$GITHUB_OUTPUT"
      - uses: actions/download-artifact@v8
        with:
          path: digests
          pattern: digest-*
          merge-multiple: true
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ${{ steps.name.outputs.registry }}
          username: ${{ secrets.IMAGE_USERNAME || github.actor }}
          password: ${{ secrets.IMAGE_PASSWORD || github.token }}
      - name: Join the platforms under one tag
        id: join
        env:
          IMAGE: ${{ steps.name.outputs.image }}
        run: |
          join() { # TAG DIRECTORY
            sources=()
            for digest in "$2"/*; do
              sources+=("$IMAGE@sha256:${digest##*/}")
            done
            docker buildx imagetools create --tag "$IMAGE:$1" "${sources[@]}"
          }
          join "$VERSION-slim" digests/slim
          join "$VERSION" digests/full
          digest=$(docker buildx imagetools inspect --format '{{.Manifest.Digest}}' "$IMAGE:$VERSION")
          echo "digest=$digest" >>"$GITHUB_OUTPUT"
      - if: env.ATTEST == 'true'
        uses: actions/attest@v4
        with:
          subject-name: ${{ steps.name.outputs.image }}
          subject-digest: ${{ steps.join.outputs.digest }}
          push-to-registry: true

  # Each platform has its own job. On the runner of a private repository, one takes about ten minutes and 1.7 GB of build cache, so
  # six would exhaust its time and its disk.
  archive:
    needs: check
    strategy:
      matrix:
        os: [linux, darwin, windows]
        arch: [amd64, arm64]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: versions
        run: bash hack/release/versions.sh >>"$GITHUB_OUTPUT"
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ steps.versions.outputs.go }}
          cache: false # it has the objects of the tests, which no archive uses
      - uses: anchore/sbom-action/download-syft@v0
        with:
          syft-version: ${{ steps.versions.outputs.syft }}
      - uses: goreleaser/goreleaser-action@v7
        with:
          version: ${{ steps.versions.outputs.goreleaser }}
          install-only: true
      - name: Give GoReleaser the version as a local tag
        run: git tag "$VERSION"
      - name: Build the archive and its SBOM
        env:
          PLATFORM: ${{ matrix.os }}/${{ matrix.arch }}
        run: bash hack/release/archive.sh "$PLATFORM"
      - uses: actions/upload-artifact@v7
        with:
          name: archive-${{ matrix.os }}-${{ matrix.arch }}
          path: |
            dist/*.tar.gz*
            dist/*.zip*
          if-no-files-found: error

  binaries:
    needs: archive
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: versions
        run: bash hack/release/versions.sh >>"$GITHUB_OUTPUT"
      # Cosign 3 needs version 4 of the installer, which has no tag v4.
      - uses: sigstore/cosign-installer@v4.1.4
        with:
          cosign-release: ${{ steps.versions.outputs.cosign }}
      - uses: actions/download-artifact@v8
        with:
          path: dist
          pattern: archive-*
          merge-multiple: true
      - name: Sign the checksums
        run: bash hack/release/sign.sh dist
      - if: env.ATTEST == 'true'
        uses: actions/attest@v4
        with:
          subject-checksums: dist/checksums.txt
      - uses: actions/upload-artifact@v7
        with:
          name: archive-checksums
          path: dist/checksums.txt*
          if-no-files-found: error

  publish:
    needs: [image, binaries]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - id: name
        run: bash hack/release/name.sh >>"$GITHUB_OUTPUT"
      - uses: actions/download-artifact@v8
        with:
          path: dist
          pattern: archive-*
          merge-multiple: true
      # A new package may be private, and a runner pulls the image of an Action without logging in.
      - name: Require an image that runners can pull
        if: vars.IMAGE_REGISTRY == ''
        env:
          IMAGE: ${{ steps.name.outputs.image }}
        run: |
          if ! docker manifest inspect "$IMAGE:$VERSION" >/dev/null; then
            echo "::error::make the package $IMAGE public in its settings, then re-run the failed jobs"
            exit 1
          fi
      - name: Tag and publish
        env:
          IMAGE: ${{ steps.name.outputs.image }}@${{ needs.image.outputs.digest }}
          GH_TOKEN: ${{ github.token }}
        run: |
          # With fixed dates, a rerun of this job makes the same commit.
          date=$(git log -1 --format=%cI)
          GIT_AUTHOR_DATE=$date GIT_COMMITTER_DATE=$date bash hack/tag-release.sh "$VERSION" "$IMAGE" dist/checksums.txt
          git push origin "refs/tags/$VERSION"
          gh release view "$VERSION" >/dev/null 2>&1 || gh release create "$VERSION" --verify-tag --generate-notes dist/*
          # The moving tags follow only when the archives can be downloaded.
          git push --atomic --force origin "refs/tags/${VERSION%.*}" "refs/tags/${VERSION%%.*}"
          git push origin --delete "refs/heads/releasing/$VERSION"

  manual:
    needs: publish
    permissions:
      contents: write # to the branch gh-pages
    uses: ./.github/workflows/docs.yml
    with:
      tag: ${{ inputs.version }}
