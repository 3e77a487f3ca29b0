apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata: {name: smoke}
spec:
  inputs:
    API: https://api.example.com
    API_REVISION: {fromReceipt: {unit: api, pointer: /release/revision}} # runs the test after each upgrade
    SITE: {fromReceipt: {unit: site, pointer: /published/url}}
    SITE_BUNDLE: {fromReceipt: {unit: site, pointer: /published/bundle}}
  commands:
    apply: |
      curl --fail --silent --show-error "$API/products" | grep Tea
      curl --fail --silent --show-error "$SITE" | grep '<title>Shop'
