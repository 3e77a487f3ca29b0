# Each pull request labelled "preview" gets a Stack in the environment preview, until it is closed or loses the label.
# deployment/preview holds the Stack and its StackTemplate, in which PREVIEW is replaced by a name such as pr-123.
name: Preview

on:
  pull_request:
    types: [opened, reopened, synchronize, labeled, unlabeled, closed]
  # pull_request does not fire while there is a merge conflict. These runs only tear down, and check out the base branch.
  # Public repositories block this event by default. Allow it under Settings > Actions > Policies, or remove it and resolve
  # conflicts before you close a pull request.
  pull_request_target:
    types: [unlabeled, closed]

permissions:
  contents: write
  pull-requests: write # posts the URLs
  actions: read
  id-token: write # the cloud login

jobs:
  preview:
    # A preview runs the code of the pull request, so forks get none. Dependabot's pushes have no secrets.
    if: >-
      github.event.pull_request.head.repo.full_name == github.repository
      && (github.event.action != 'unlabeled' || github.event.label.name == 'preview')
      && (github.event_name != 'pull_request' || github.actor != 'dependabot[bot]')
    # On the job, so that a skipped run does not replace a queued one.
    concurrency:
      group: gitopsctr-preview-${{ github.event.number }}
      cancel-in-progress: false
    runs-on: ubuntu-latest
    # It holds the role's variables, and gives the job an OIDC subject that plans do not have.
    environment:
      name: preview
      deployment: false
    timeout-minutes: 60
    env:
      NAME: pr-${{ github.event.number }}
      WANTED: ${{ github.event_name == 'pull_request' && github.event.pull_request.state == 'open' && contains(github.event.pull_request.labels.*.name, 'preview') }}
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ env.WANTED == 'true' && github.event.pull_request.head.sha || github.event.pull_request.base.ref }}
          persist-credentials: false

      # The commit is local and reproducible. Without documents, the preview is torn down.
      - name: Write the preview's documents
        run: |
          mkdir -p preview
          touch preview/.keep
          if [ "$WANTED" = true ]; then
            for file in deployment/preview/*.yaml; do
              sed "s/PREVIEW/$NAME/g" "$file" > "preview/$(basename "$file")"
            done
          fi
          git add preview
          date=$(git log -1 --format=%cI)
          GIT_AUTHOR_DATE=$date GIT_COMMITTER_DATE=$date \
            git -c user.name=preview -c user.email=preview@localhost commit --quiet --message "Preview $NAME"

      # A role that can change only previews. For the variables and other clouds, see docs/guides/cloud-login.md.
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}

      - name: Bring the preview up to date
        id: gitopsctr
        uses: gitopsctr/gitopsctr@v1
        with:
          operation: converge
          environment: preview
          files: preview
          # Resources of this partition that are missing from the documents are torn down.
          partition: ${{ env.NAME }}
          allow-empty: true
          # The commit from above is on no branch. gitopsctr keeps it while the preview needs it.
          source-revision: HEAD
          allow-unpushed: true
          allow-unknown-source: true

      # State that Terraform could not store is otherwise lost with the runner. It is not redacted: anyone who can read the
      # repository can download it. In a public repository, add a step that copies it to private storage.
      - name: Upload recovery files
        if: (failure() || cancelled()) && github.event.repository.private
        uses: actions/upload-artifact@v7 # github.com only; see "Other forges" in docs/guides/workflow.md
        with:
          name: gitopsctr-recovery-preview
          path: ${{ runner.temp }}/_github_home/.local/state/gitopsctr/recovery
          include-hidden-files: true
          if-no-files-found: ignore
