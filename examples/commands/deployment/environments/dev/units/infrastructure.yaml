apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata:
  name: infrastructure
spec:
  source:
    # A commit that changes only other directories does not run the Unit.
    path: infrastructure
  inputs:
    TARGET: /STATE/infrastructure.txt
  commands:
    apply: |
      cp resources.txt "$TARGET"
      printf '{"api_url": "https://api.%s.example.test"}' "$GITOPSCTR_ENVIRONMENT" > "$GITOPSCTR_OUTPUTS"
  # These outputs go into the Receipt, where other Units can read them.
  observeOutputs: [api_url]
