# Comment on each pull request with its plan. Nothing is published or applied.
name: Plan

on:
  pull_request:
    branches: [main]

jobs:
  plan:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        environment: [dev]
    permissions:
      contents: read
      pull-requests: write # posts the plan
    concurrency:
      group: gitopsctr-plan-${{ matrix.environment }}-${{ github.event.pull_request.number }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false # gitopsctr has its own copy of the token, and tools need none

      # Log in to your cloud here, with a read-only role. Forks and Dependabot get no secrets, so give that step
      #   if: github.secret_source == 'Actions'

      - name: Plan
        id: gitopsctr
        uses: gitopsctr/gitopsctr@v1
        with:
          environment: ${{ matrix.environment }}
          reviewed-plan: warn # records the plan for comparison after the merge
          report: plans
          # Without credentials, list the affected Units and run no driver. Forks are always planned this way.
          documents-only: ${{ github.actor == 'dependabot[bot]' }}

      # A fork's token cannot comment, so a workflow_run workflow posts this file. The other report files are not redacted.
      - name: Upload the plan of a fork
        if: ${{ !cancelled() && github.event.pull_request.head.repo.full_name != github.repository && steps.gitopsctr.outputs.plan-json != '' }}
        uses: actions/upload-artifact@v7
        with:
          name: gitopsctr-plan-${{ matrix.environment }}
          path: ${{ steps.gitopsctr.outputs.plan-json }}
          retention-days: 1
