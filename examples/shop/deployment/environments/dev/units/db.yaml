apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: db}
spec:
  source: {path: infra/db}
  terraform:
    backend: {bucket: acme-state, key: dev/db.tfstate}
    variables:
      server: db.example.com:5432
      name: shop_dev
      password_version: 1 # raise it to rotate the password
    observeOutputs: [url]
  secretEnv:
    PGPASSWORD: DB_ADMIN_PASSWORD
