apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata:
  name: app
spec:
  inputs:
    TARGET: /STATE/app.txt
    # The value comes from the Receipt of the other Unit. Until there is one, this Unit waits.
    API_URL: {fromReceipt: {unit: infrastructure, pointer: /outputs/api_url}}
  commands:
    apply: |
      echo "talks to $API_URL" > "$TARGET"
      printf '{"greeting": "talks to %s"}' "$API_URL" > "$GITOPSCTR_OUTPUTS"
    # Exit code 2 means that there are changes, or drift.
    plan: &compare |
      [ ! -e "$TARGET" ] || read -r live < "$TARGET"
      [ "$live" != "talks to $API_URL" ] || exit 0
      echo "- $live"
      echo "+ talks to $API_URL"
      exit 2
    verify: *compare
  observeOutputs: [greeting]
