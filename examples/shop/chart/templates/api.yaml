apiVersion: v1
kind: Secret
metadata: {name: {{ .Release.Name }}}
data:
  PGPASSWORD: {{ .Values.database.password | b64enc | quote }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }}}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}}
      annotations:
        checksum/password: {{ .Values.database.password | sha256sum | quote }} # a new password restarts the Pods
    spec:
      containers:
        - name: api
          image: {{ .Values.image | quote }}
          env:
            - {name: DATABASE_URL, value: {{ .Values.database.url | quote }}}
          envFrom:
            - secretRef: {name: {{ .Release.Name }}}
          readinessProbe:
            httpGet: {path: /products, port: 8080}
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}}
spec:
  selector: {app: {{ .Release.Name }}}
  ports: [{port: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  annotations:
    alb.ingress.kubernetes.io/subnets: {{ join "," .Values.subnets | quote }}
spec:
  ingressClassName: alb
  rules:
    - host: {{ .Values.host | quote }}
  defaultBackend:
    service: {name: {{ .Release.Name }}, port: {number: 8080}}
