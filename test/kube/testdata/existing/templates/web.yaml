apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata:
      labels: {app: web}
      annotations:
        checksum/settings: {{ include "shop/templates/settings.yaml" . | sha256sum | quote }}
    spec:
      containers:
        - name: web
          image: {{ .Values.uri | default (print "example.test/web:" .Values.image) }}
          resources: {limits: {cpu: 0.5, memory: {{ .Values.memory }}Gi}}
          readinessProbe: {httpGet: {port: 8080}}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- with .Values.queue }}
            - {name: QUEUE, value: "queue-{{ . }}"}
            {{- end }}
        - {name: proxy, image: "example.test/proxy:1"}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  {{- with .Values.team }}
  labels: {team: "team-{{ . }}"}
  {{- end }}
spec: {clusterIP: None, selector: {app: web}, ports: [{name: http, port: 80, targetPort: {{ .Values.port }} }]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: hook, annotations: {helm.sh/hook: "pre-install,pre-upgrade"}}
data: {host: "shop-{{ .Values.host }}.example.test"}
{{- with .Values.volume }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: "data-{{ . }}"}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{- end }}
