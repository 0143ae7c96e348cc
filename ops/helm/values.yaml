# The image that you built from ops/Containerfile and pushed, with its tag. Required.
image: ""
imagePullSecrets: []

# An existing Secret whose keys become variables: PM_MASTER_KEY, PM_KEY_PEPPER, PM_HASH_KEY and any other setting.
# PM_SMTP_URL (e-mail alerts) and PM_EGRESS_PROXY belong here if they have a password, and so does PM_OIDC_CLIENT_SECRET.
secretName: pylota-webhooks

# Settings that are not secret, such as PM_PUBLIC_URL: https://example.com/hooks. They win over the Secret's.
# The retry schedule may be a list: PM_RETRY_SCHEDULE: [30s, 5m, 2h].
# The chart sets PM_ENV, PM_HOST, PM_PORT and PM_STORE itself.
env: {}

# More than one needs PostgreSQL.
replicas: 1

# An existing Secret, and its key that holds the store's postgres:// URL. Without it the store is a file on a volume.
postgres:
  secretName: ""
  secretKey: uri

# An existing Secret or ConfigMap, and its key that holds certificate authorities in PEM. The service trusts them beside
# the public ones: for PostgreSQL, SMTP, the identity provider and endpoints. CloudNativePG and Amazon RDS need this.
# A URL with sslmode=verify-ca also needs sslrootcert=/etc/pylota-webhooks/ca/ca.crt.
# After the authorities change, run kubectl rollout restart.
ca:
  secretName: ""
  configMapName: ""
  key: ca.crt

# The volume of the file. It must be a block device: SQLite is not safe on a network file system.
# An upgrade stops the pod before it starts the new one. An uninstall keeps the volume.
volume:
  size: 10Gi
  storageClassName: ""

resources:
  requests:
    cpu: 100m
    memory: 384Mi
  limits:
    memory: 1Gi
