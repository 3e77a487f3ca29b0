# Run this workflow after a release, to check that it works in this repository. Both variants of the Action converge, promote and roll
# back a small Project of Command Units, and the container builds one image. It needs no settings and no cloud. All its branches have
# SCRATCH in their names, and are deleted.
name: Self-test

on:
  workflow_dispatch:
    inputs:
      version:
        description: The tag of the release, such as v1.2.3
        required: true

permissions: {}

jobs:
  self-test:
    # The runner of generated workflows. From Docker 29 on, its image store lets the container build with Buildx.
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write # the scratch branches
      pull-requests: read # a rollback looks for the pull requests of its commits
    env:
      SCRATCH: self-test-${{ github.run_id }}-${{ github.run_attempt }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
        with:
          ref: refs/tags/${{ inputs.version }}
          persist-credentials: false
      - name: Download the archive, which the host variant cannot do in a private repository
        if: github.event.repository.private
        env:
          VERSION: ${{ inputs.version }}
        run: gh release download "$VERSION" --pattern '*_linux_amd64.tar.gz' --dir "$RUNNER_TEMP"
      - name: Start a registry
        run: bash hack/release/self-test.sh registry >>"$GITHUB_ENV"
      - name: Write the Project
        run: bash hack/release/self-test.sh start

      - name: Commit v1
        run: bash hack/release/self-test.sh commit v1
      - name: Converge dev in the container
        uses: ./
        with:
          operation: converge
          environment: ${{ env.SCRATCH }}-dev
          source-revision: HEAD
          comment-mode: "off"
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v1 only in dev
        run: bash hack/release/self-test.sh expect v1 none
      - name: Promote in the container
        uses: ./
        with:
          operation: promote
          from-environment: ${{ env.SCRATCH }}-dev
          to-environment: ${{ env.SCRATCH }}-prod
          specification-revision: HEAD
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Converge prod in the container
        uses: ./
        with:
          operation: converge
          environment: ${{ env.SCRATCH }}-prod
          authored: "false"
          comment-mode: "off"
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v1 in prod too
        run: bash hack/release/self-test.sh expect v1 v1

      - name: Commit v2
        run: bash hack/release/self-test.sh commit v2
      - name: Converge dev on the host
        uses: ./host
        with:
          operation: converge
          environment: ${{ env.SCRATCH }}-dev
          source-revision: HEAD
          comment-mode: "off"
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v2 only in dev
        run: bash hack/release/self-test.sh expect v2 v1
      - name: Promote on the host
        uses: ./host
        with:
          operation: promote
          from-environment: ${{ env.SCRATCH }}-dev
          to-environment: ${{ env.SCRATCH }}-prod
          specification-revision: HEAD
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Converge prod on the host
        uses: ./host
        with:
          operation: converge
          environment: ${{ env.SCRATCH }}-prod
          authored: "false"
          comment-mode: "off"
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v2 in prod too
        run: bash hack/release/self-test.sh expect v2 v2

      - name: Roll back prod in the container
        uses: ./
        with:
          operation: rollback
          environment: ${{ env.SCRATCH }}-prod
          rollback-revision: previous
          reason: self-test
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v1 in prod
        run: bash hack/release/self-test.sh expect v2 v1

      - name: Roll back dev on the host
        uses: ./host
        with:
          operation: rollback
          environment: ${{ env.SCRATCH }}-dev
          rollback-revision: previous
          reason: self-test
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect v1 in dev
        run: bash hack/release/self-test.sh expect v1 v1

      - name: Build an image in the container
        uses: ./
        with:
          operation: converge
          environment: ${{ env.SCRATCH }}-image
          source-revision: HEAD
          comment-mode: "off"
          working-directory: self-test
          source-branch: ${{ env.SCRATCH }}
      - name: Expect the image in the registry
        run: bash hack/release/self-test.sh expect-image

      - name: Delete the scratch branches
        if: always()
        run: bash hack/release/self-test.sh clean
