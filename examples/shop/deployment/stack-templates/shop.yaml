apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata: {name: shop}
spec:
  interpolate: true
  parameters:
    - {name: domain, type: string}
    - {name: api-url, type: string, default: "https://api.${{ parameters.domain }}"}
    - {name: site-url, type: string, default: "https://www.${{ parameters.domain }}"}
    - {name: password-version, type: integer, default: 1}
  unitTemplates:
    db:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: infra/db}
        terraform:
          backend: {bucket: acme-state, key: "${{ environment }}/db.tfstate"}
          variables:
            server: db.example.com:5432
            name: shop_${{ environment }}
            password_version: ${{ parameters.password-version }}
          observeOutputs: [url]
        secretEnv:
          PGPASSWORD: DB_ADMIN_PASSWORD

    migrate:
      apiVersion: unit.gitopsctr.io/v1
      kind: Command
      spec:
        source: {path: migrations}
        inputs:
          DATABASE_URL: {fromReceipt: {unit: db, pointer: /outputs/url}}
        secretEnv:
          PGPASSWORD: {fromOutput: {unit: db, name: password}}
        commands:
          apply: sh migrate.sh up
          plan: sh migrate.sh pending
          verify: sh migrate.sh pending
        rollbackPolicy: skip

    image:
      apiVersion: unit.gitopsctr.io/v1
      kind: OciImages
      spec:
        source: {path: api}
        prepare: [CGO_ENABLED=0 go build -o api .]
        build: {context: api, dockerfile: api/Dockerfile, platform: linux/amd64}
        publish:
          targets:
            api: {type: registry, repository: "registry.example.com/${{ environment }}/api"}

    api:
      apiVersion: unit.gitopsctr.io/v1
      kind: HelmRelease
      spec:
        source: {path: chart}
        releaseName: api
        namespace: shop-${{ environment }}
        createNamespace: true
        cluster: {kubeContext: shop}
        values:
          host: api.${{ parameters.domain }}
          image:
            fromArtifact: {unit: image, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/api/uri}
          subnets: {fromReceipt: {environment: shared, unit: network, pointer: /outputs/subnet_ids}}
          database:
            url: {fromReceipt: {unit: db, pointer: /outputs/url}}
        secretValues:
          /database/password: {fromOutput: {unit: db, name: password}}
        dependsOn: [migrate]
        deletionPolicy: delete

    web:
      apiVersion: unit.gitopsctr.io/v1
      kind: ViteOciBundle
      spec:
        source: {path: web}
        publish: {repository: "registry.example.com/${{ environment }}/web"}

    bucket:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: infra/bucket}
        terraform:
          backend: {bucket: acme-state, key: "${{ environment }}/bucket.tfstate"}
          variables: {name: "acme-shop-${{ environment }}"}
          observeOutputs: [name]

    site:
      apiVersion: unit.gitopsctr.io/v1
      kind: FrontendS3Cloudfront
      spec:
        inputs:
          bundle:
            fromArtifact: {unit: web, name: frontend, apiVersion: artifact.gitopsctr.io/v1, kind: FrontendBundle, pointer: /bundle/uri}
          bucket: {fromReceipt: {unit: bucket, pointer: /outputs/name}}
          url: ${{ parameters.site-url }}
          runtimeConfig:
            api: ${{ parameters.api-url }}
        deletionPolicy: delete

    smoke:
      apiVersion: unit.gitopsctr.io/v1
      kind: Command
      spec:
        inputs:
          API: ${{ parameters.api-url }}
          API_REVISION: {fromReceipt: {unit: api, pointer: /release/revision}} # runs the test after each upgrade
          SITE: {fromReceipt: {unit: site, pointer: /published/url}}
          SITE_BUNDLE: {fromReceipt: {unit: site, pointer: /published/bundle}}
        commands:
          apply: |
            curl --fail --silent --show-error "$API/products" | grep Tea
            curl --fail --silent --show-error "$SITE" | grep '<title>Shop'
