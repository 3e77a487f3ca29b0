apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata:
  name: app
spec:
  inputs:
    TARGET: /STATE/app.txt
    API_URL:
      # The value comes from the Receipt of the other Unit. Until there is one, this Unit waits.
      fromReceipt:
        unit: infrastructure
        pointer: /outputs/api_url
  commands:
    apply: |
      echo "talks to $API_URL" > "$TARGET"
      printf '{"greeting": "talks to %s"}' "$API_URL" > "$GITOPSCTR_OUTPUTS"
  observeOutputs: [greeting]
