# The tests that take too long for every pull request. They would use up the minutes of a private repository, so there the schedule
# starts them only if the repository variable NIGHTLY is true.
name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    name: ${{ matrix.step }}
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public' || vars.NIGHTLY == 'true'
    strategy:
      fail-fast: false
      matrix:
        step:
          - faults
          - releases
          - model
          - model-seeds
          - differential
          - pull-requests
          - incidents
          - newest-terraform
          - newest-tofu
          - first-converge
          - coverage
          - estate
          - schema-cache
          - newest-schema-cache
          - fuzz
          - images
          - helm-charts
          - helm-releases
          - race-all
          - archive
          - vulnerabilities
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.step == 'model-seeds' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: versions
        run: bash hack/release/versions.sh >>"$GITHUB_OUTPUT"
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ steps.versions.outputs.go }}
      - uses: mamba-org/setup-micromamba@v3
      # Some tests need both Terraform and OpenTofu.
      - uses: hashicorp/setup-terraform@v4
        with:
          terraform_version: ${{ steps.versions.outputs.terraform }}
          terraform_wrapper: false
      - run: bash .ci/run ${{ matrix.step }}
        env:
          NIGHTLY: "true"
      - name: Keep the failing fuzz inputs
        if: failure() && matrix.step == 'fuzz'
        uses: actions/upload-artifact@v7
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"

  # README's first command, first with only Go and Git, and then with a download of OpenTofu.
  demo:
    name: demo on ${{ matrix.os }}
    if: github.event_name != 'schedule' || github.event.repository.visibility == 'public' || vars.NIGHTLY == 'true'
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    env:
      CGO_ENABLED: "0"
    steps:
      # Some paths of the test data are too long for Git's default on Windows.
      - run: git config --global core.longpaths true
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - id: versions
        run: bash hack/release/versions.sh >>"$GITHUB_OUTPUT"
      - uses: actions/setup-go@v7
        with:
          go-version: ${{ steps.versions.outputs.go }}
      - run: go run -tags light . demo
      - run: go run -tags light . demo --install-tofu
