# The command line for those who want no container. Check a change with: bash hack/release/check.sh
version: 2
project_name: gitopsctr

env: [CGO_ENABLED=0]

# Every platform's job runs these. The light build has the same commands, and compiles in a third of the time.
before:
  hooks:
    - sh -c 'go test -trimpath -vet=off ./internal/cmd/cli -run TestManPages -man "$PWD/dist-extra/man"'
    - sh -c "mkdir -p dist-extra/completions && for s in bash zsh fish; do go run -trimpath -tags light . completion $s > dist-extra/completions/gitopsctr.$s || exit; done"

builds:
  - flags: [-trimpath]
    ldflags:
      - -s -w -X github.com/gitopsctr/gitopsctr/internal/cmd/cli.Version=v{{ .Version }}
      - -X github.com/gitopsctr/gitopsctr/internal/scaffold.release={{ envOrDefault "GITHUB_REPOSITORY" "gitopsctr/gitopsctr" }}@v{{ .Version }}
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  - name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - LICENSE
      - README.md
      - src: dist-extra/man/*
        dst: man
      - src: dist-extra/completions/*
        dst: completions

# Each job has only one archive, so hack/release/sign.sh writes the checksums of all.
checksum:
  disable: true

sboms:
  - artifacts: archive

snapshot:
  version_template: 0.0.0

# The release workflow publishes, after it has committed the checksums.
changelog:
  disable: true
release:
  disable: true
