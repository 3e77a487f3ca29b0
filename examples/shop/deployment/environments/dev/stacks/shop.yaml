apiVersion: gitopsctr.io/v1
kind: Stack
metadata: {name: shop}
spec:
  template: shop
  parameters: {password-version: 1} # raise it to rotate the password
