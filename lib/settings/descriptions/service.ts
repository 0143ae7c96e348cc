/** The settings of the process: where it listens, its store, its secrets and its log. */
import { SECOND_MS } from "../../limits.ts";
import { IDLE_TIMEOUT_MS } from "../../listen/limits.ts";
import { DEFAULT_KEEP_MINUTES } from "../../postgres/outbox_retention.ts";
import type { Group } from "./description.ts";

/** Attempts that succeeded get so many lines a second, unless `PM_LOG_SUCCESSES` says else. */
export const SUCCESSES_LOGGED = 100;
const HOST_NAME = "a host name without scheme, port or path, such as `hooks.example.com`";

export const SERVER = {
  heading: "Server",
  settings: {
    PM_ENV: {
      about: "The environment. `production` requires the secret keys and refuses development settings. " +
        "The [deployment recipes](../operate/deploy.md) set it.",
      default: "local",
    },
    PM_ENV_NAME: {
      about:
        "The name that the console, the command and `/health` show, such as `Staging` for a second service in production mode. A store [is held](../reference/copies.md) under another name than its own. An outbox's relay also compares it, to recognise a copy of the application's database.",
      values: "up to 40 characters",
      unset: "the value of `PM_ENV`",
    },
    PM_HOST: {
      about: "The address to listen on.",
      values: "an IP address or `localhost`",
      default: "127.0.0.1",
      unset: "`127.0.0.1`; `0.0.0.0` in production and on Deno Deploy",
    },
    PM_PORT: { about: "The port to listen on. `0` picks a free one.", default: 8000 },
    PM_PUBLIC_URL: {
      about: "The URL at which clients and browsers reach the service, as [behind a reverse proxy]" +
        "(../operate/reverse-proxy.md#behind-a-reverse-proxy). Links, redirects and cookies follow it, and production needs it " +
        "for portal links and e-mails. Its host is refused as a webhook target. When TLS to endpoints fails, " +
        "the service tests a handshake with this host to learn whether the fault is its own.",
      values: "a URL with an optional port and path, such as `https://example.com:8443/hooks`. " +
        "Production accepts `http://` only for localhost",
      unset: "`https://` and `PM_API_HOST`; without that, outside production, the address that it listens on",
    },
    PM_API_HOST: {
      about: "A short form of `PM_PUBLIC_URL` for HTTPS without a port or path. " +
        "If both are set, this is one more host that is refused as a webhook target.",
      values: HOST_NAME,
      unset: "none; on Deno Deploy the app's own name",
    },
    PM_CONSOLE_HOST: {
      about:
        "A custom domain for portal links and the links in e-mails. They lead to this host over HTTPS, " +
        "with the path of `PM_PUBLIC_URL`. It is refused as a webhook target.",
      values: HOST_NAME,
      unset: "the host and port of `PM_PUBLIC_URL`",
    },
    PM_TRUSTED_PROXIES: {
      about: "The reverse proxies and load balancers in front of the service. " +
        "`X-Forwarded-For` and `X-Forwarded-Proto` are trusted from these only.",
      values: "IP addresses and ranges, separated by commas: `127.0.0.1,10.0.0.0/8`",
    },
    PM_IDLE_TIMEOUT_SECONDS: {
      about: "How long a keep-alive connection stays open between requests. " +
        "Keep it above your proxy's idle timeout.",
      default: IDLE_TIMEOUT_MS / SECOND_MS,
    },
  },
} as const satisfies Group;

export const STORE = {
  heading: "Store",
  settings: {
    PM_STORE: {
      about: "The database that holds all of the service's data.",
      values: "a file's path, `postgres://user:password@host/database`, `https://…` (Deno KV Connect, with " +
        "its token in `DENO_KV_ACCESS_TOKEN`), `platform` (Deno Deploy) or `:memory:` (not in production)",
      default: "./data/pm.db",
      unset: "`./data/pm.db`; `platform` on Deno Deploy; `:memory:` with `PM_ENV=test`",
    },
    PM_OUTBOX: {
      about: "The application databases whose [outbox](../guides/postgres.md) the service relays. " +
        "For `pylota-webhooks relay` and `pylota-webhooks outbox` it is the default of `--postgres`.",
      values: "`postgres://user:password@host:5432/database` URLs, separated by commas. " +
        "Percent-encode a comma inside a URL",
    },
    PM_OUTBOX_KEEP_MINUTES: {
      about: "How many minutes an outbox keeps the copy of a relayed event, so that the relay can " +
        "[send it again](../reference/outbox.md#when-the-services-store-loses-events) after a restore or a failover of the store. " +
        "It also applies to `pylota-webhooks relay`.",
      default: `${DEFAULT_KEEP_MINUTES}`,
    },
    PM_JOB_SHARDS: {
      about: "How many shards the job queue of a new store has. An existing store keeps its number.",
      unset: "8 for a file, 1 for a remote store",
    },
    PM_WORKERS_LOCATION: {
      about:
        "On Cloudflare Workers, the [region](../operate/workers.md#location-and-jurisdiction) near which a new store is " +
        "created. An existing store stays where it is.",
      unset: "near the first request or cron trigger",
    },
    PM_WORKERS_JURISDICTION: {
      about:
        "On Cloudflare Workers, the [jurisdiction](../operate/workers.md#location-and-jurisdiction) that the store and the " +
        "senders never leave. It cannot change after the first start.",
    },
  },
} as const satisfies Group;

const KEY = {
  values: "32 bytes in base64, from `openssl rand -base64 32`",
  unset: "required in production; elsewhere generated once and kept with the store",
} as const;

export const SECRETS = {
  heading: "Secret keys",
  intro:
    "Each key must differ from the others. [Secrets](../operate/secrets.md) says what to do if one is lost or leaked.",
  settings: {
    PM_MASTER_KEY: { about: "Encrypts endpoints' signing secrets, headers and credentials at rest.", ...KEY },
    PM_MASTER_KEY_NEXT: { about: "The next master key, during a rotation.", values: KEY.values },
    PM_KEY_PEPPER: { about: "The HMAC key with which API keys are hashed before they are stored.", ...KEY },
    PM_HASH_KEY: { about: "The key for cursors, deterministic ids and request fingerprints.", ...KEY },
    PM_REPLACE_SECRETS: {
      about: "Allows a start with keys that are not the store's, when those are " +
        "[lost or changed on purpose](../operate/secrets.md#wrong-or-lost-secrets). The code works for that one change.",
      values: "the code that the refused start printed, such as `lost-3fa91c07`",
    },
    PM_FIRST_KEY: {
      about:
        "The first API key, for a service whose store you cannot reach from a shell. It also lets a start in production create the store.",
      values: "the output of `PM_ENV=production pylota-webhooks keys create --level platform --print`",
    },
    PM_TRANSFER_KEY: {
      about:
        "The only key that may [export, import](../operate/move-store.md) or [promote](../operate/restore.md#on-workers) the store over the API. " +
        "The `pylota-webhooks store` commands send it. Set it only while you need it.",
      values: "32 to 256 characters, from `openssl rand -hex 32`",
      unset: "nobody may",
    },
  },
} as const satisfies Group;

export const OBSERVABILITY = {
  heading: "Logs and metrics",
  settings: {
    PM_LOG: { about: "The log level.", default: "info" },
    PM_LOG_SUCCESSES: {
      about: "The most log lines per second for successful attempts. `0` logs none. " +
        "Failed attempts are always logged.",
      default: SUCCESSES_LOGGED,
    },
    PM_METRICS: {
      about: "Who may read `/metrics`: an API key with `platform:read`, or with `open` anyone.",
      default: "keys",
    },
  },
} as const satisfies Group;

export const COMMANDS = {
  heading: "CLI and relay",
  intro:
    "The [commands](../operate/command.md) that call a running service read these, including `pylota-webhooks relay`. " +
    "The service ignores them, so both can share one environment.",
  settings: {
    PYLOTA_URL: {
      about: "The service's URL.",
      values: "an HTTP or HTTPS URL",
      default: "http://127.0.0.1:8000",
    },
    PYLOTA_KEY: { about: "The API key with which commands authenticate.", values: "an API key, `pmk_…`" },
  },
} as const satisfies Group;
