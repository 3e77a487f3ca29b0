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
    DOMAIN: dev.example.test
  commands:
    apply: |
      cp resources.txt "$TARGET"
      printf '{"api_url": "https://api.%s"}' "$DOMAIN" > "$GITOPSCTR_OUTPUTS"
    # A plan can announce outputs, with which the consumers are then planned.
    plan: |
      while read -r resource; do echo "~ $resource in $DOMAIN"; done < resources.txt
      printf '{"api_url": "https://api.%s"}' "$DOMAIN" > "$GITOPSCTR_OUTPUTS"
      exit 2
  # These outputs go into the Receipt, where other Units can read them.
  observeOutputs: [api_url]
