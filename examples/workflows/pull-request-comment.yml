# Post the plans of forks, whose own token cannot comment. This workflow runs from the default branch and treats the plan as
# untrusted data: it checks out nothing, escapes all text and looks the pull request up through the API.
#
# In the job "check" of gitopsctr.yml, give the gitopsctr step the input "report: plans", and add this step. Upload only that one
# file, because the other report files are not redacted.
#
#     - if: (!cancelled()) && github.event.pull_request.head.repo.fork
#       uses: actions/upload-artifact@v7
#       with:
#         name: gitopsctr-plan-${{ matrix.environment }}
#         path: plans/plan-${{ matrix.environment }}.json
name: Comment on plans of forks

on:
  workflow_run:
    workflows: [gitopsctr]
    types: [completed]

permissions:
  actions: read
  pull-requests: write

jobs:
  dev:
    if: ${{ github.event.workflow_run.event == 'pull_request' && github.event.workflow_run.head_repository.full_name != github.repository }}
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - name: Take the plan
        id: plan
        continue-on-error: true # a run that was cancelled left none
        uses: actions/download-artifact@v8
        with:
          name: gitopsctr-plan-dev
          path: plan
          run-id: ${{ github.event.workflow_run.id }}
          github-token: ${{ github.token }}

      - name: Comment
        if: ${{ steps.plan.outcome == 'success' }}
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: comment
          environment: dev
          plan-json: plan/plan-dev.json
