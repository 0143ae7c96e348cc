/** The settings of events and their delivery: what is accepted, how much, and how it is sent. */
import { MAX_RETRIES } from "../../retries/schedule.ts";
import { TENANT_REQUESTS_PER_MINUTE } from "../../runtime/fair/pacer.ts";
import { DEFAULT_MAX_ATTEMPTS } from "../descriptor_budget.ts";
import { MEGABYTE, PIPELINE_DEFAULTS } from "../pipeline.ts";
import { EVENT_BYTES_PER_SECOND, EVENTS_PER_SECOND, REQUESTS_PER_MINUTE } from "../rates.ts";
import type { Group } from "./description.ts";

export const DELIVERY = {
  heading: "Delivery",
  settings: {
    PM_DELIVERIES: {
      about: "`off` sends no webhook or e-mail and reads no outbox, like `serve --no-deliveries`. " +
        "The reference lists [what else is off](../reference/command-line.md#an-instance-without-deliveries).",
      default: "on",
    },
    PM_RETRY_SCHEDULE: {
      about: "The delays between the attempts of a delivery, for [endpoints](../guides/retries.md) " +
        "without their own retry schedule.",
      values: `up to ${MAX_RETRIES} delays, separated by commas, in seconds or like \`30s,5m,2h\`: ` +
        "at most 24 hours each and 14 days in total. `none` means a single attempt",
      default: "30s,2m,10m,30m,1h,2h,4h,8h,12h,12h,12h,19h",
    },
    PM_RETRY_SCALE: {
      about:
        "A factor that shortens every retry schedule, including an endpoint's own. Refused in production.",
      values: "a number above 0 and at most 1, such as `0.01`",
      default: PIPELINE_DEFAULTS.retryScale,
    },
    PM_MAX_IN_FLIGHT: {
      about: "The most concurrent attempts of one tenant in one instance. " +
        "All tenants together share twice as many, or fewer with a low limit on open files.",
      unset: `${PIPELINE_DEFAULTS.maxInFlight} for one tenant, and ${DEFAULT_MAX_ATTEMPTS} for all ` +
        `(${2 * PIPELINE_DEFAULTS.maxInFlight} on Workers and Deno Deploy)`,
    },
    PM_MAX_PER_ENDPOINT: {
      about:
        "The most concurrent attempts to one endpoint, per instance. Three instances make up to three times as many.",
      unset: "concurrency adapts to the endpoint's response time",
    },
    PM_USER_AGENT: {
      about: "The `User-Agent` header of deliveries.",
      values: "1 to 200 visible ASCII characters, such as `Acme-Hooks/1.0`",
      unset: "`PylotaMail/<version>` and the project's URL",
    },
    PM_HOT_HANDOFF: {
      about: "With `auto`, the instance that commits an event starts its delivery from memory. " +
        "With `off`, every job is read from the store.",
      default: "auto",
    },
    PM_DOORBELL: {
      about:
        "With `auto`, the store's own queue (`kv.enqueue`) wakes the service for jobs that are due later, " +
        "if the store has one.",
      default: "auto",
    },
  },
} as const satisfies Group;

export const NETWORK = {
  heading: "Outbound network",
  intro:
    "[Security](../operate/secure.md) explains which addresses deliveries may reach, and through which proxy.",
  settings: {
    PM_EGRESS_PROXY: {
      about: "An HTTP proxy for deliveries and OAuth2 token requests. `HTTPS_PROXY` is ignored.",
      values: "a URL such as `http://user:password@proxy.internal:3128`",
    },
    PM_EGRESS_ADDRESSES: {
      about: "The source IP addresses of deliveries, which the portal shows to customers. It needs no proxy.",
      values: "IP addresses and ranges, separated by commas: `203.0.113.7,198.51.100.0/28`",
    },
    PM_INTERNAL_TARGETS: {
      about: "Internal receivers for platform endpoints and tenants with `policy.internal_targets`.",
      values: "`host:port` pairs, separated by commas: `n8n:5678,[::1]:3000`",
    },
    PM_ALLOWED_NETWORKS: {
      about: "Private networks that deliveries may reach, for endpoints whose URL was last set with a " +
        "platform key. Read [Security](../operate/secure.md) first.",
      values: "private ranges, separated by commas: `10.20.0.0/16,fd00:1::/32`",
    },
    PM_ALLOWED_TARGETS: {
      about: "Targets that are exempt from the address checks and may use plain HTTP. Refused in production.",
      values: "`host:port` pairs, separated by commas",
      example: "127.0.0.1:9000",
    },
    PM_PLATFORM_DOMAIN: {
      about: "Your platform's domain. It and all its subdomains are refused as webhook targets.",
      values: "a domain such as `example.com`",
    },
    PM_HTTP_TRANSPORT: {
      about: "The HTTP client of deliveries. `undici` connects to the IP address that was checked. " +
        "Use `fetch` only where raw sockets are refused, or `/health` reports that TLS fails.",
      default: "undici",
    },
  },
} as const satisfies Group;

export const LIMITS = {
  heading: "Limits and quotas",
  intro: "Each instance counts rates separately, and a rate of `0` means no limit.",
  settings: {
    PM_EVENTS_PER_SECOND: {
      about: "The events that a tenant may send per second, unless its policy sets another limit. " +
        "Up to ten seconds of unused allowance can be spent in a burst.",
      default: EVENTS_PER_SECOND,
    },
    PM_EVENT_BYTES_PER_SECOND: {
      about:
        "The bytes of event requests that a tenant may send per second, unless its policy sets another limit.",
      default: EVENT_BYTES_PER_SECOND,
    },
    PM_REQUESTS_PER_MINUTE: {
      about: "The requests per minute of one API key, apart from those that send events.",
      default: REQUESTS_PER_MINUTE,
    },
    PM_TENANT_REQUESTS_PER_MINUTE: {
      about: "The requests per minute of one tenant across all its keys, apart from those that send events.",
      default: TENANT_REQUESTS_PER_MINUTE,
    },
    PM_ENDPOINTS_PER_TENANT: {
      about: "How many endpoints a tenant may have, unless its policy sets another limit.",
      default: PIPELINE_DEFAULTS.endpointsPerTenant,
    },
    PM_RETENTION_DAYS: {
      about: "For how many days a new tenant's events are kept, unless its policy says otherwise. " +
        "On Cloudflare Workers the default is 7.",
      default: PIPELINE_DEFAULTS.eventsDays,
    },
    PM_DEFAULT_POLICY: {
      about: "The policy that a new tenant starts with. Its fields win over the other settings, such as " +
        "`PM_RETENTION_DAYS`. See [the rules](../reference/limits.md#the-default-policy).",
      values: 'the `policy` of `POST /v1/tenants`, as JSON: `{"max_endpoints":100,"internal_targets":true}`',
    },
    PM_STORAGE_QUOTA_MB: {
      about:
        "How many megabytes of events and event types a tenant may store, unless its policy sets another quota.",
      unset: "no quota",
    },
    PM_RESPONSE_BUDGET_MB: {
      about:
        "How many megabytes of responses an instance stores for one tenant. The budget refills in a week. " +
        "Past it, only the latest failure of each delivery keeps its response.",
      default: PIPELINE_DEFAULTS.responseBudgetBytes / MEGABYTE,
    },
  },
} as const satisfies Group;

export const FEATURES = {
  heading: "Optional features",
  settings: {
    PM_UNKNOWN_TYPES: {
      about: "Whether an event of an unknown [type](../guides/event-types.md) is refused, " +
        "or registers that type without a schema.",
      default: PIPELINE_DEFAULTS.unknownTypes,
      unset: "`refuse`; `register` with the `dev` command",
    },
    PM_SVIX_API: {
      about: "Serves `/api/v1`, the [API that Svix's SDKs call](../guides/svix.md).",
      default: "off",
    },
    PM_SVIX_JWT_SECRET: {
      about: "Makes `/api/v1` accept HS256 tokens that your programs sign with this secret. " +
        "Such a token has access to every tenant.",
      values: "your `SVIX_JWT_SECRET`; at least 16 characters in production",
    },
    PM_NOTIFICATIONS: {
      about: "Whether the [mail product](../reference/mail.md) passes new messages to its notifier.",
      default: "on",
    },
  },
} as const satisfies Group;
