{{- $onFile := not .Values.postgres.secretName }}
{{- if and $onFile (gt (int .Values.replicas) 1) }}
{{- fail "Cannot run several replicas on a file. Set postgres.secretName, or replicas=1." }}
{{- end }}
{{- $fixed := dict "PM_ENV" "production" "PM_HOST" "0.0.0.0" "PM_PORT" "8000" "PM_ALLOWED_TARGETS" "" }}
{{- /* An upgrade with --reuse-values has no defaults for values that its last chart lacked. */}}
{{- $ca := .Values.ca | default dict }}
{{- $hasCa := or $ca.secretName $ca.configMapName }}
{{- if and $ca.secretName $ca.configMapName }}
{{- fail "Cannot set both ca.secretName and ca.configMapName. Put all certificates into one of them." }}
{{- end }}
{{- if and $hasCa (hasKey .Values.env "NODE_EXTRA_CA_CERTS") }}
{{- fail "Cannot set env.NODE_EXTRA_CA_CERTS beside ca: Node reads one file. Put all certificates into that of ca." }}
{{- end }}
{{- range $name, $_ := .Values.env }}
{{- if or (hasKey $fixed $name) (eq $name "PM_STORE") }}
{{- fail (printf "Cannot set env.%s: the chart sets it. Remove it; postgres.secretName chooses the store." $name) }}
{{- end }}
{{- end }}
{{- if contains "@" (toString (get .Values.env "PM_EGRESS_PROXY")) }}
{{- fail "Cannot set env.PM_EGRESS_PROXY with a login: whoever reads the Deployment would see it. Put it into the Secret that secretName names." }}
{{- end }}
{{- if contains "@" (toString (get .Values.env "PM_SMTP_URL")) }}
{{- fail "Cannot set env.PM_SMTP_URL with a login: whoever reads the Deployment would see it. Put it into the Secret that secretName names." }}
{{- end }}
{{- if get .Values.env "PM_OIDC_CLIENT_SECRET" }}
{{- fail "Cannot set env.PM_OIDC_CLIENT_SECRET: whoever reads the Deployment would see it. Put it into the Secret that secretName names." }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "pylota-webhooks.name" . }}
  labels: {{- include "pylota-webhooks.labels" . | nindent 4 }}
spec:
  replicas: {{ int .Values.replicas }}
  strategy:
    {{- if $onFile }}
    type: Recreate # the volume is on one node at a time
    {{- else }}
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
    {{- end }}
  selector:
    matchLabels: {{- include "pylota-webhooks.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "pylota-webhooks.labels" . | nindent 8 }}
    spec:
      # 5 s of preStop, and up to 39 s until the service has ended.
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      # A Service named pm would add PM_PORT and other PM_* variables.
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1993
        runAsGroup: 1993
        fsGroup: 1993
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: webhooks
          image: {{ required "Cannot install without an image. Build ops/Containerfile, push it, and set image." .Values.image | quote }}
          ports:
            - name: http
              containerPort: 8000
          envFrom:
            - secretRef:
                name: {{ quote .Values.secretName }}
          # These win over the Secret's.
          env:
            {{- range $name, $value := $fixed }}
            - name: {{ $name }}
              value: {{ quote $value }}
            {{- end }}
            {{- if $hasCa }}
            - name: NODE_EXTRA_CA_CERTS
              value: /etc/pylota-webhooks/ca/ca.crt
            {{- end }}
            - name: PM_STORE
              {{- if $onFile }}
              value: /data/pm.db
              {{- else }}
              valueFrom:
                secretKeyRef:
                  name: {{ quote .Values.postgres.secretName }}
                  key: {{ quote .Values.postgres.secretKey }}
              {{- end }}
            {{- range $name, $value := .Values.env }}
            - name: {{ quote $name }}
              {{- /* A number of a values file is a float, which `quote` would write as 1e+07. */}}
              value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
            {{- end }}
          # /health is 200 while the service waits for its store, so an outage of the store restarts no pod.
          startupProbe:
            httpGet: { path: /health, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health, port: http }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
          {{- if not $onFile }}
          lifecycle:
            # Requests still arrive until every proxy knows that the pod is ending.
            preStop:
              exec:
                command: [sleep, "5"]
          {{- end }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources: {{- toYaml .Values.resources | nindent 12 }}
          {{- if or $onFile $hasCa }}
          volumeMounts:
            {{- if $onFile }}
            - name: data
              mountPath: /data
            {{- end }}
            {{- if $hasCa }}
            - name: ca
              mountPath: /etc/pylota-webhooks/ca
              readOnly: true
            {{- end }}
      volumes:
        {{- if $onFile }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ include "pylota-webhooks.name" . }}
        {{- end }}
        {{- if $hasCa }}
        - name: ca
          {{- if $ca.secretName }}
          secret:
            secretName: {{ quote $ca.secretName }}
          {{- else }}
          configMap:
            name: {{ quote $ca.configMapName }}
          {{- end }}
            # Only this key is mounted: the Secret may also hold the authority's private key.
            items:
              - key: {{ $ca.key | default "ca.crt" | quote }}
                path: ca.crt
        {{- end }}
          {{- end }}
