name: CI

on:
  push:
    branches: [main]
  pull_request:
  # A required check has to report in the merge queue too.
  merge_group:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  # A newer commit of a pull request replaces the older; every commit of main is checked.
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

# The jobs run the steps of .ci/run at the level full, and the two suites that need a browser.
jobs:
  check:
    name: ${{ matrix.step }}
    strategy:
      fail-fast: false
      matrix:
        step: [lint, test, suites, race, drivers, kube, e2e, forge, frontend, shop]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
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
          GITOPSCTR_TESTS: full
