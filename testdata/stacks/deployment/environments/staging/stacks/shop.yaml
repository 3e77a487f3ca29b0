apiVersion: gitopsctr.io/v1
kind: Stack
metadata:
  name: shop
spec:
  template: service
  parameters:
    host: shop.staging.example.test
    state: /STATE/staging-shop.tfstate
    network-state: /STATE/staging-shop-network.tfstate
