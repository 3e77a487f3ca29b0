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

# The jobs run the steps of .ci/run, and also the steps forge and slow-*.
jobs:
  check:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: lint, steps: lint}
          - {name: test, steps: test long scripts releases}
          - {name: race, steps: race slow-race}
          - {name: slow-long, steps: slow-long}
          - {name: e2e, steps: e2e slow-e2e}
          - {name: frontend, steps: frontend slow-frontend}
          - {name: cluster, steps: kube slow-kube}
          - {name: shop, steps: shop slow-shop}
          - {name: forge, steps: workflow forge}
    runs-on: ubuntu-latest
    timeout-minutes: 60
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
      - run: bash .ci/run ${{ matrix.steps }}
