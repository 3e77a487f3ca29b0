# Renders the chart with the digest of the image, and applies it. A push that changes app/ rolls out by itself.
apiVersion: unit.gitopsctr.io/v1
kind: KubernetesManifests
metadata:
  name: shop
spec:
  source:
    path: chart
  materialize:
    type: helm
    releaseName: shop
    namespace: shop
    values:
      image:
        # Until the image has been pushed, this Unit waits.
        fromArtifact:
          unit: images
          name: containers
          apiVersion: artifact.gitopsctr.io/v1
          kind: ContainerImages
          pointer: /images/web/uri
      host: shop.dev.example.com
  delivery:
    mode: direct
    kubeContext: dev
    namespace: shop
    prune: true
    deletionPolicy: delete
    waitForWorkloads: true
