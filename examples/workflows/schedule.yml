# Twice a day, retry unfinished work and check for drift. Drift fails the job and is tracked in an issue; it is not repaired.
name: Reconcile on schedule

on:
  schedule:
    # Not on the full hour, when schedules are delayed or dropped.
    - cron: "17 5,17 * * *"

permissions:
  contents: write
  actions: read # checks whether the run that holds a lease has ended
  pull-requests: read # for reviewed-plan
  issues: write # for drift-issue

# The same group as the push workflow: both write the state of dev.
concurrency:
  group: gitopsctr-dev
  cancel-in-progress: false

jobs:
  dev:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false

      # Log in to your cloud here.

      - name: Converge and verify dev
        uses: gitopsctr/gitopsctr@v1
        with:
          environment: dev
          reviewed-plan: warn # use the same value in every workflow that deploys
          fail-on: failed,unpublished,stuck,drift # the list replaces the default
          drift-issue: "true"
          # repair-drift: "true" # reapplies drifted Units, unless that would destroy or replace a resource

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
