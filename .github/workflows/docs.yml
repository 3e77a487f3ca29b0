# Publishes the manual to GitHub Pages, with one version for main and one for each release. A broken link, a page that is missing
# from the navigation, or an empty search result fails the build.
name: Docs

on:
  push:
    branches: [main]
  pull_request:
    paths: ["**.md", mkdocs.yml, hack/docs/site.py, hack/docs/search.py]
  # The Release workflow calls this one, because a tag that is pushed with a job's token starts no workflow.
  workflow_call:
    inputs:
      tag:
        description: Tag of the release, such as v1.2.3
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: docs-${{ github.event_name == 'pull_request' && github.ref || 'publish' }}
  cancel-in-progress: false

env:
  REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }} # for mkdocs.yml

jobs:
  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ inputs.tag }}
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
      - run: pip install "mkdocs<2" "mkdocs-material<10"
      - run: mkdocs build --strict
      - run: python hack/docs/search.py site "rename unit" google-chrome

  publish:
    if: github.event_name != 'pull_request'
    needs: site
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write # to the branch gh-pages
    steps:
      - uses: actions/checkout@v7
        with:
          ref: ${{ inputs.tag }}
          fetch-depth: 0
      - uses: actions/setup-python@v7
        with:
          python-version: "3.13"
      - run: pip install "mkdocs<2" "mkdocs-material<10" mike
      - name: Add this version to the site
        env:
          REF: ${{ inputs.tag || github.ref_name }}
        run: |
          git config user.name "gitopsctr docs"
          git config user.email "41898282+github-actions[bot]@users.noreply.github.com"
          if [ "$REF" = main ]; then
            mike deploy --push main
            git cat-file -e gh-pages:index.html 2>/dev/null || mike set-default --push main # until there is a release
          else
            mike deploy --push --update-aliases "${REF%.*}" latest
            mike set-default --push latest
          fi
