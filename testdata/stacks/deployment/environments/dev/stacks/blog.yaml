apiVersion: gitopsctr.io/v1
kind: Stack
metadata:
  name: blog
spec:
  template: service
  parameters:
    host: blog.dev.example.test
    state: /STATE/dev-blog.tfstate
    network-state: /STATE/dev-blog-network.tfstate
