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
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: faults
            run: go test -tags faults -timeout 80m -v ./test/faults -soak 10m -chaos 20m
          - name: model
            run: go test -timeout 80m ./test/model -run TestModel -sequences 2000
          # In batches, because the test's memory grows with the number of sequences.
          - name: model
            run: for _ in $(seq 8); do go test -timeout 20m ./test/model -sequences 250 -seed "$(date +%s)000"; done
          - name: differential
            run: |
              . hack/lib/tools.sh
              need_tofu
              need_conda terraform 1.15 terraform=1.15
              go test -timeout 80m ./test/differential -seeds 200 -seed "$(date +%s)"
          # New releases of the tools, before users meet them. Tests run terraform if PATH has it, and otherwise tofu.
          - name: newest-terraform
            run: |
              . hack/lib/tools.sh
              need_newest terraform
              need_newest terragrunt
              bash hack/test.sh --all ./internal/driver/terraform/... ./test/scripts
          - name: newest-tofu
            run: |
              . hack/lib/tools.sh
              sudo rm -f "$(command -v terraform)"
              need_newest opentofu
              need_newest terragrunt
              bash hack/test.sh --all ./internal/driver/terraform/... ./test/scripts
          - name: releases
            run: bash hack/test.sh --all ./test/releases
          - name: first-converge
            run: go test -v -run - -bench FirstConverge -benchtime 1x -timeout 80m ./test/bench
          - name: coverage
            run: bash hack/test.sh --cover
          - name: estate
            run: bash hack/suites/estate.sh
          - name: schema-cache
            run: bash hack/suites/schema-cache.sh
          - name: fuzz
            run: bash hack/suites/fuzz.sh 3m
          # Only root can start buildkitd.
          - name: images
            run: sudo --preserve-env env "PATH=$PATH" bash hack/suites/images.sh
          # The script rewrites the expected manifests with helm, so a difference shows as a changed file.
          - name: helm-charts
            run: bash hack/suites/helm-charts.sh && git diff --exit-code
          - name: helm-releases
            run: bash hack/suites/helm-releases.sh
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
      - run: ${{ matrix.run }}
      - name: Keep the failing fuzz inputs
        if: failure() && matrix.name == 'fuzz'
        uses: actions/upload-artifact@v7
        with:
          name: fuzz-inputs
          path: "**/testdata/fuzz"
