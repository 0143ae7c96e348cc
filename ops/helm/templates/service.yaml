apiVersion: v1
kind: Service
metadata:
  name: {{ include "pylota-webhooks.name" . }}
  labels: {{- include "pylota-webhooks.labels" . | nindent 4 }}
spec:
  selector: {{- include "pylota-webhooks.labels" . | nindent 4 }}
  ports:
    - name: http
      port: 8000
      targetPort: http
