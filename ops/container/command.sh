#!/bin/sh
# The image's `pylota-webhooks`: its entry point, and what `docker exec` finds, so both see the same settings.
set -eu

case "${1:-}" in
  sh | bash | /*) exec "$@" ;;
  pmail | pylota-webhooks) shift ;;
esac

if [ -n "${DENO_CERT:-}" ] && [ -z "${NODE_EXTRA_CA_CERTS:-}" ]; then
  echo "Cannot use DENO_CERT: this image runs on Node. Set NODE_EXTRA_CA_CERTS instead." >&2
  exit 1
fi

# An empty value overrides the image's ENV, but counts as not set.
export PM_ENV="${PM_ENV:-production}" PM_HOST="${PM_HOST:-0.0.0.0}"

case "${1:-} $PM_HOST" in
  "serve 127."* | "serve localhost" | "serve ::1")
    echo "PM_HOST=$PM_HOST: a published port does not reach the service. Unset it, unless the container" \
      "shares its network with its clients." >&2
    ;;
esac

exec /app/bin/pylota-webhooks "$@"
