# The documentation as a site: search, dark mode, the same pages that the repository shows.
#   pip install "mkdocs<2" "mkdocs-material<10" mike && mkdocs serve
site_name: gitopsctr
site_description: A GitOps delivery controller that runs inside a CI job
repo_url: https://github.com/gitopsctr/gitopsctr
repo_name: gitopsctr/gitopsctr
edit_uri: edit/main/docs/
docs_dir: docs

theme:
  name: material
  font: false # nothing is loaded from elsewhere
  features: [navigation.instant, navigation.sections, navigation.top, search.suggest, search.highlight, content.code.copy]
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
  - hack/site.py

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

validation:
  links:
    not_found: warn
    anchors: warn
    unrecognized_links: warn

nav:
  - Start:
      - README.md
      - existing-terraform.md
      - command-line.md
      - faq.md
  - Coming from:
      - migrate/terraform-workflows.md
      - migrate/atlantis.md
      - migrate/terragrunt.md
      - migrate/reference.md
  - Concepts:
      - how-it-works.md
      - glossary.md
      - documents.md
      - unit-settings.md
      - references.md
      - stacks.md
      - source-revisions.md
      - concurrency.md
  - How to:
      - how-to.md
      - pull-requests.md
      - promotion.md
      - drift.md
      - deletion.md
      - consent.md
      - inspection.md
      - troubleshooting.md
      - failures.md
      - authentication.md
      - security.md
  - Drivers:
      - drivers/terraform.md
      - terraform-in-jobs.md
      - drivers/kubernetes.md
      - drivers/ociimages.md
      - drivers/vitebundle.md
      - drivers/s3frontend.md
  - Reference:
      - action.md
      - branches.md
      - Commands: cli/gitopsctr.md
      - upgrading.md
      - compatibility.md
  - Maintainers:
      - architecture.md
      - performance.md
      - spec/README.md
