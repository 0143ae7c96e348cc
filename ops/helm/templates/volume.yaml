{{- if not .Values.postgres.secretName }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "pylota-webhooks.name" . }}
  labels: {{- include "pylota-webhooks.labels" . | nindent 4 }}
  annotations:
    # It holds the store, so neither an uninstall nor a move to PostgreSQL deletes it.
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.volume.storageClassName }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ quote .Values.volume.size }}
{{- end }}
