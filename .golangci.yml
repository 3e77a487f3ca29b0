version: "2"

run:
  timeout: 40m
  # tools_for_lint in hack/lib/suites.sh sets the build tags.

linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - gocritic
    - gosec
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unused
    - usetesting
  settings:
    errcheck:
      check-type-assertions: true
      exclude-functions:
        # Writers that cannot fail, or whose failure shows at the end.
        - fmt.Fprint(*strings.Builder)
        - fmt.Fprintf(*strings.Builder)
        - fmt.Fprintln(*strings.Builder)
        - fmt.Fprint(*bytes.Buffer)
        - fmt.Fprintf(*bytes.Buffer)
        - fmt.Fprintln(*bytes.Buffer)
    exhaustive:
      # A switch or map that must have every member of its type is marked with //exhaustive:enforce.
      check: [switch, mapliteral]
      explicit-exhaustive: true
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^(testing\.(T|TB|F)|hosttest\.Test)\.Skip(f|Now)?$
          msg: a plain skip would pass in CI; use Long, Full or Missing of hosttest
    gocritic:
      disabled-checks:
        - ifElseChain # a switch is not always the clearer form
        - singleCaseSwitch
    gosec:
      excludes:
        - G104 # unhandled errors: errcheck's subject
        - G115 # integer conversions: too many false positives
        - G204 # commands with variable arguments: running other tools is this program's work
        - G301 # permissions: published files are readable by rule
        - G302
        - G304 # paths from variables: as G204
        - G306
        - G401 # SHA-1 is Git's object id, not a protection
        - G505
        - G702 # G204 and G304 again, by taint analysis
        - G703
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: errorf
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration
        - name: var-naming
    staticcheck:
      # ST1005: errors begin with the name of a kind, which is capitalised: "Unit app: …".
      checks: ["all", "-ST1000", "-ST1003", "-ST1005", "-ST1020", "-ST1021", "-ST1022"]
  exclusions:
    generated: strict
    rules:
      # A test reads and writes what it likes, and a fixture may ignore a clean-up's error.
      - path: _test\.go$
        linters: [gosec, bodyclose]
      - path: ^internal/base/hosttest/
        linters: [forbidigo]

formatters:
  enable: [gofmt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
