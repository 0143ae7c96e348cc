#!/bin/sh
# The image's `pylota-webhooks`: its entry point, and what `docker exec` finds, so both see the same settings.
set -eu

# Up to 0.4.0 the image ran `deno task start` and `deno task pmail …`. This script is its `deno`, too.
case "${1:-}" in
  sh | bash | /*) exec "$@" ;;
  deno | pmail | pylota-webhooks) shift ;;
esac
case "${1:-} ${2:-}" in
  "task start") shift 2 && set -- serve "$@" ;;
  "task pylota-webhooks" | "task pmail") shift 2 ;;
esac
if [ -n "${DENO_CERT:-}" ]; then
  export NODE_EXTRA_CA_CERTS="${NODE_EXTRA_CA_CERTS:-$DENO_CERT}"
fi

# A copy of .env.example up to 0.4.0 sets these three, which make a development service that no published port
# reaches. A volume with development secrets shows that they are meant.
if [ "${PM_ENV:-} ${PM_HOST:-} ${PM_ALLOWED_TARGETS:-}" = "local 127.0.0.1 127.0.0.1:9000" ] &&
  [ ! -e /data/pm.db.secrets.json ]; then
  echo "Ignoring PM_ENV=local, PM_HOST=127.0.0.1 and PM_ALLOWED_TARGETS=127.0.0.1:9000," \
    "the values of an old .env.example. Remove these lines from your settings." >&2
  unset PM_ENV PM_HOST PM_ALLOWED_TARGETS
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
