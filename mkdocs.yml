# The documentation as a site: search, dark mode, the same pages that the repository shows.
#   pip install "mkdocs<2" "mkdocs-material<10" mike && mkdocs serve
site_name: gitopsctr
site_description: A GitOps delivery controller that runs inside a CI job
# The Docs workflow sets both variables, so that a copy of the repository links to itself.
repo_url: !ENV [REPOSITORY_URL, "https://github.com/gitopsctr/gitopsctr"]
repo_name: !ENV [GITHUB_REPOSITORY, gitopsctr/gitopsctr]
edit_uri: edit/main/docs/
docs_dir: docs

theme:
  name: material
  font: false # nothing is loaded from elsewhere
  features: [navigation.instant, navigation.tabs, navigation.top, search.suggest, search.highlight, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: teal
      toggle: {icon: material/weather-night, name: Dark}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: teal
      toggle: {icon: material/weather-sunny, name: Light}

plugins:
  - search

hooks:
  - hack/docs/site.py

markdown_extensions:
  - tables
  - admonition
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

extra:
  version:
    provider: mike # one copy of the site for main, and one for each release
    default: latest

not_in_nav: |
  reference/cli/*
  drivers/ociimages.md

validation:
  nav:
    omitted_files: warn
  links:
    not_found: warn
    anchors: warn
    unrecognized_links: warn

nav:
  - Getting started:
      - Overview: README.md
      - installation.md
      - tutorial.md
      - tutorial-application.md
      - init-to-production.md
      - how-it-works.md
  - Guides:
      - guides/existing-terraform.md
      - guides/existing-terragrunt.md
      - guides/atlantis.md
      - guides/argo-cd-and-flux.md
      - guides/helmfile-and-flux.md
      - guides/how-to.md
      - guides/recipes.md
      - guides/stacks.md
      - guides/secrets.md
      - guides/workflow.md
      - guides/own-workflow.md
      - guides/cloud-login.md
      - guides/runners.md
      - guides/other-ci.md
      - guides/pull-requests.md
      - guides/previews.md
      - guides/review.md
      - guides/change-gates.md
      - guides/promotion.md
      - guides/rollback.md
      - guides/services.md
      - guides/regions-and-tenants.md
      - guides/drift.md
      - guides/deletion.md
      - guides/troubleshooting.md
      - guides/runbooks.md
      - guides/security.md
      - guides/upgrading.md
  - Reference:
      - reference/documents.md
      - reference/references.md
      - reference/unit-settings.md
      - reference/policy.md
      - reference/promotion.md
      - reference/limits.md
      - Drivers:
          - reference/drivers/terraform.md
          - reference/drivers/terragrunt.md
          - reference/drivers/helm.md
          - reference/drivers/kubernetes.md
          - reference/drivers/ociimages.md
          - reference/drivers/vitebundle.md
          - reference/drivers/s3frontend.md
          - reference/drivers/command.md
      - Fields:
          - reference/fields/README.md
          - reference/fields/project.md
          - reference/fields/environment.md
          - reference/fields/terraform.md
          - reference/fields/helmrelease.md
          - reference/fields/kubernetesmanifests.md
          - reference/fields/ociimages.md
          - reference/fields/viteocibundle.md
          - reference/fields/frontends3cloudfront.md
          - reference/fields/command.md
          - reference/fields/stack.md
          - reference/fields/stacktemplate.md
          - reference/fields/receipt.md
          - reference/fields/promotion.md
          - reference/fields/containerimages.md
          - reference/fields/frontendbundle.md
          - reference/fields/resourcelist.md
      - reference/action.md
      - reference/command-line.md
      - Commands: reference/cli/gitopsctr.md
      - reference/inspection.md
      - reference/authentication.md
      - reference/receipts.md
      - reference/branches.md
      - reference/compatibility.md
  - Internals:
      - internals/architecture.md
      - internals/performance.md
      - Specification:
          - spec/README.md
          - spec/documents.md
          - spec/digests.md
          - spec/units.md
          - spec/stacks.md
          - spec/records.md
          - spec/git.md
          - spec/external.md
          - spec/invariants.md
