# Every push deploys and verifies dev, then opens a pull request that promotes it to staging. Merging that deploys staging.
name: Promote

on:
  push:
    branches: [main]
  # The desired branches hold no workflow files. This event takes the workflow from the default branch, and nothing of the
  # pull request is checked out or run.
  pull_request_target:
    types: [closed]
    branches: ["gitopsctr/desired/staging"]
  # Catches up if a merge event was missed.
  schedule:
    - cron: "23 */6 * * *"

permissions:
  contents: write
  actions: read # checks whether the run that holds a lease has ended
  pull-requests: write

jobs:
  dev:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    concurrency:
      group: gitopsctr-dev
      cancel-in-progress: false
    outputs:
      result: ${{ steps.gitopsctr.outputs.result }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # Log in to dev's cloud here.

      - name: Converge dev
        id: gitopsctr
        uses: gitopsctr/gitopsctr@v1
        with:
          environment: dev

      - name: Verify dev
        if: steps.gitopsctr.outputs.result == 'clean'
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: verify
          environment: dev
          fail-on: failed,unpublished,stuck,drift

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.visibility != 'public'
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-dev
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore

  # A promotion runs no driver and needs no cloud login. Repeating it reuses the open pull request.
  offer:
    needs: dev
    if: needs.dev.outputs.result == 'clean'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    concurrency:
      group: gitopsctr-staging-offer
      cancel-in-progress: false
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      - name: Offer dev to staging
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: promote
          from-environment: dev
          to-environment: staging
          files: deployment/environments/staging/units
          specification-revision: ${{ github.sha }}
          gate-covers: chain # the merge also approves Units that wait for outputs

  staging:
    if: github.event_name == 'schedule' || github.event.pull_request.merged
    runs-on: ubuntu-latest
    timeout-minutes: 60
    concurrency:
      group: gitopsctr-staging
      cancel-in-progress: false
    environment: staging
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ github.event.repository.default_branch }}
          persist-credentials: false

      # Log in to staging's cloud here.

      - name: Converge staging
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: converge
          authored: "false" # deploy only the merged candidate
          gate-covers: chain
          environment: staging

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.visibility != 'public'
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-recovery-staging
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
