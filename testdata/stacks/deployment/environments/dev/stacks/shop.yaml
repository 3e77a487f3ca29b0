apiVersion: gitopsctr.io/v1
kind: Stack
metadata:
  name: shop
spec:
  template: service
  parameters:
    host: shop.dev.example.test
    state: /STATE/dev-shop.tfstate
    network-state: /STATE/dev-shop-network.tfstate
