apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {host: "shop-{{ .Values.host }}.example.test"}
---
apiVersion: v1
kind: Secret
metadata: {name: login}
stringData: {password: "password-{{ .Values.password }}"}
