# The tests that take too long for every pull request.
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
    strategy:
      fail-fast: false
      matrix:
        step:
          - faults
          - model
          - model-seeds
          - differential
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
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - uses: mamba-org/setup-micromamba@v2
      # Some tests need both Terraform and OpenTofu.
      - uses: hashicorp/setup-terraform@v3
        with:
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
