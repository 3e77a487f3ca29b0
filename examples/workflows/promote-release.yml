# Promotes each published release to production, except pre-releases. It starts the operation "promote" of gitopsctr.yml on the
# default branch, so the plan, the approvers and the credentials are those of a manual promotion.
# Replace "production" and "staging" with your target and its source. A tag releases all services, unless you add "-f service=NAME".
name: Promote a release

on:
  release:
    types: [released] # also when a pre-release becomes a release

permissions:
  actions: write

jobs:
  promote:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - name: Start the promotion
        run: gh workflow run gitopsctr.yml --ref "$BRANCH" -f operation=promote -f environment=production -f "from=staging@$TAG"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          BRANCH: ${{ github.event.repository.default_branch }}
          TAG: ${{ github.event.release.tag_name }}
