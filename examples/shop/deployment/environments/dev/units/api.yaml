apiVersion: unit.gitopsctr.io/v1
kind: HelmRelease
metadata: {name: api}
spec:
  source: {path: chart}
  releaseName: api
  namespace: shop-dev
  createNamespace: true
  cluster: {kubeContext: shop}
  values:
    host: api.dev.example.com
    image:
      fromArtifact: {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/api/uri}
    subnets: {fromReceipt: {environment: shared, unit: network, pointer: /outputs/subnet_ids}}
    database:
      url: {fromReceipt: {unit: db, pointer: /outputs/url}}
  secretValues:
    /database/password: {fromOutput: {unit: db, name: password}}
  dependsOn: [migrate]
  deletionPolicy: delete
