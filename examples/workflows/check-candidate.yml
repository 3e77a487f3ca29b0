# Checks that a pull request or merge group into a desired branch is exactly one reviewed candidate. GitHub reads the
# workflow from the base branch, so commit this file to .github/workflows/ on each desired branch; gitopsctr keeps it.
# Then require the check "candidate" for those branches.
name: Check candidate

on:
  pull_request:
    branches: ["gitopsctr/desired/**"]
  merge_group:

# It reads, runs no driver and publishes nothing.
permissions:
  contents: read

jobs:
  candidate:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          # The candidate itself, not the forge's merge commit.
          ref: ${{ github.event.pull_request.head.sha || github.event.merge_group.head_sha }}
          persist-credentials: false

      - uses: gitopsctr/gitopsctr@v1
        with:
          operation: check-candidate
