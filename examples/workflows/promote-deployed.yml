# Promotes to production after each merge that has passed the earlier stages. It starts the operation "promote" of gitopsctr.yml on the
# default branch, so the plan, the approvers and the credentials are those of a manual promotion.
# Replace "production" and "staging" with your target and its source.
name: Promote after each deployment

on:
  workflow_run:
    workflows: [gitopsctr]
    types: [completed]
    branches: [main]

permissions:
  actions: write

jobs:
  promote:
    # Only pushes count. Otherwise a rollback or a promotion would start a promotion.
    # One failed service or test job stops all. To promote the services that are ready, accept the conclusion "failure" too.
    if: github.event.workflow_run.event == 'push' && github.event.workflow_run.conclusion == 'success'
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - name: Start the promotion
        run: gh workflow run gitopsctr.yml --ref "$BRANCH" -f operation=promote -f environment=production -f from=staging
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          BRANCH: ${{ github.event.repository.default_branch }}
