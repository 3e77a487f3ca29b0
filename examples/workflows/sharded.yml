# Deploy a large environment on several runners. The Units are split into groups that share no dependency.
name: Deliver in shards

on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: gitopsctr-prod
  cancel-in-progress: false

jobs:
  prepare:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    outputs:
      matrix: ${{ steps.gitopsctr.outputs.matrix }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - name: Split the Units
        id: gitopsctr
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: prepare
          environment: prod
          shards: "4"

  converge:
    needs: prepare
    # A matrix must not be empty.
    if: ${{ fromJSON(needs.prepare.outputs.matrix).include[0] != null }}
    name: converge ${{ matrix.shard }}/${{ matrix.of }}
    runs-on: ubuntu-latest
    environment: prod
    timeout-minutes: 60
    permissions:
      contents: write
      pull-requests: write # reads the reviewed plans and reports the result
      actions: read # checks whether the run that holds a lease has ended
      id-token: write # the cloud login
    strategy:
      # A failed group does not stop the others: they do not depend on it.
      fail-fast: false
      matrix: ${{ fromJSON(needs.prepare.outputs.matrix) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # For the variables and other clouds, see docs/guides/cloud-login.md.
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}

      - name: Converge the group
        uses: gitopsctr/gitopsctr@v1
        with:
          environment: prod
          units: ${{ matrix.units }}

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7 # github.com only; see "Other forges" in docs/guides/workflow.md
        with:
          name: gitopsctr-recovery-${{ matrix.shard }}
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
