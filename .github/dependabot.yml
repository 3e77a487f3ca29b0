# Each pull request runs all CI jobs, and a new copy of the repository gets all pending updates at once. So they are grouped.
version: 2
updates:
  - package-ecosystem: gomod
    directory: /
    schedule: {interval: monthly}
    groups:
      go: {patterns: ["*"]}
    ignore:
      # These follow Helm; see go.mod.
      - dependency-name: "k8s.io/*"
        update-types: ["version-update:semver-minor"]
      - dependency-name: "sigs.k8s.io/kustomize/*"
      - dependency-name: github.com/gobwas/glob
  - package-ecosystem: github-actions
    directories: [/, /.github/workflows, /examples/workflows]
    schedule: {interval: monthly}
    groups:
      actions: {patterns: ["*"]}
  - package-ecosystem: docker
    directory: /
    schedule: {interval: monthly}
    groups:
      images: {patterns: ["*"]}
    ignore:
      # A new series can change users' plans; see the Dockerfile.
      - dependency-name: "*opentofu/opentofu"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
