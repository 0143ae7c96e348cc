/**
 * Every variable of the environment: the text it must be, and what it becomes. `config.ts` puts them
 * together, and `descriptions/` documents each.
 */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { MAX_ENDPOINTS_PER_TENANT, MINUTE_MS } from "../limits.ts";
import { type Proxies, rangeOf } from "../listen/client.ts";
import { addressOf, splitUrls } from "../postgres/address.ts";
import { MAX_RETAINED_MS } from "../postgres/outbox_retention.ts";
import { mayBeLetIn, type Network, PRIVATE_NETWORKS } from "../private_networks.ts";
import { MAX_EVENTS_DAYS } from "../store/rows/tenants.ts";
import { egressAddresses, egressProxy } from "./egress.ts";
import { parseSchedule } from "../retries/schedule_text.ts";
import { OIDC_VARIABLES } from "./oidc.ts";
import { publicUrl } from "./public_url.ts";
import { MAX_RATE } from "./rates.ts";
import { smtpFrom, smtpUrl } from "./smtp.ts";
import { WORKERS_PLACEMENT } from "./workers_placement.ts";
import type { VARIABLE_NAMES } from "./known_variables.ts";
import { internalTargets } from "./internal_targets.ts";
import { defaultPolicy } from "./tenant_policy.ts";
import { splitList, withoutFinalComma } from "./comma_list.ts";

/** Key material that no log, error or dump shows. Only `bytes` gives it out. */
export class Secret {
  readonly #bytes: Uint8Array<ArrayBuffer>;
  constructor(bytes: Uint8Array<ArrayBuffer>) {
    this.#bytes = bytes;
  }
  get bytes(): Uint8Array<ArrayBuffer> {
    return this.#bytes;
  }
  equals(other: Secret): boolean {
    return Buffer.compare(this.#bytes, other.#bytes) === 0;
  }
  toString(): string {
    return "[redacted]";
  }
  toJSON(): string {
    return "[redacted]";
  }
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    return "[redacted]";
  }
}

export const SECRET_BYTES = 32;
const HOST =
  /^(?=.{1,253}$)[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)*$/i;
const TARGET = /^(\[[0-9a-f:]+\]|[a-z0-9_.-]+):(\d{1,5})$/i;

const oneOf = <const T extends string>(...values: T[]) =>
  z.enum(values, { error: `must be one of: ${values.join(", ")}` });

function whole(min: number, max: number) {
  const message = `must be a whole number from ${min} to ${max}`;
  return z.string().regex(/^\d{1,9}$/, message).transform(Number).refine(
    (n) => n >= min && n <= max,
    message,
  ).describe(`a whole number from ${min} to ${max}`);
}

const host = z.string()
  .refine(
    (text) => HOST.test(text),
    "must be a host name alone, such as api.example.com (no scheme, port or path)",
  )
  .transform((text) => text.toLowerCase());

const secret = z.string().transform((text, context) => {
  const bytes = new Uint8Array(Buffer.from(text, "base64"));
  if (bytes.length === SECRET_BYTES && Buffer.from(bytes).toString("base64") === text) {
    return new Secret(bytes);
  }
  // An error never repeats the value.
  context.addIssue({
    code: "custom",
    message:
      `must be ${SECRET_BYTES} bytes in base64 (44 characters), and a path belongs in its _FILE setting. ` +
      "A store in use needs the value it ran with. For a new key, generate one with: openssl rand -base64 32",
  });
  return z.NEVER;
});

/** The text of an API key, as bytes. `config.ts` looks at its form, which depends on PM_ENV. */
const apiKey = z.string().transform((text) => new Secret(new TextEncoder().encode(text)));

/** It opens every row of the store, so it is long, and no API key can double as it. */
export const transferKey = z.string().regex(
  /^(?!pmk_)[\x21-\x7e]{32,256}$/,
  "must be 32 to 256 visible ASCII characters, and not an API key; generate one with: openssl rand -hex 32",
).transform((text) => new Secret(new TextEncoder().encode(text)));

const targets = z.string().transform((text, context) => {
  const list = splitList(text).map((item) => item.trim().toLowerCase());
  for (const item of list) {
    const port = Number(TARGET.exec(item)?.[2] ?? 0);
    if (port >= 1 && port <= 65_535) continue;
    context.addIssue({
      code: "custom",
      message:
        `must be a comma list of host:port, such as 127.0.0.1:9000,localhost:9001 ("${item}" is not one)`,
    });
  }
  return new Set(list) as ReadonlySet<string>;
});

const proxies = z.string().transform((text, context): Proxies =>
  splitList(text).flatMap((item) => {
    const range = rangeOf(item.trim());
    if (range !== null) return [range];
    context.addIssue({
      code: "custom",
      message:
        `must be a comma list of addresses and ranges, such as 127.0.0.1,10.0.0.0/8 ("${item.trim()}" is not one)`,
    });
    return [];
  })
);

const networks = z.string().transform((text, context): readonly Network[] =>
  splitList(text).flatMap((item) => {
    const range = rangeOf(item.trim());
    if (range !== null && mayBeLetIn(range)) return [range];
    context.addIssue({
      code: "custom",
      message: `must be a comma list of private networks, such as 10.20.0.0/16,fd00:1::/32, each within ${
        PRIVATE_NETWORKS.join(", ")
      } and no metadata service ("${item.trim()}" is not one)`,
    });
    return [];
  })
);

const databases = z.string().transform((text, context): readonly string[] =>
  splitUrls(withoutFinalComma(text)).map((url) => {
    try {
      addressOf(url);
    } catch (error) {
      // It holds no password.
      context.addIssue({
        code: "custom",
        message: `must be a comma list of databases. One ${(error as Error).message}`,
      });
    }
    return url;
  })
);

const schedule = z.string().transform((text, context): readonly number[] => {
  const parsed = parseSchedule(text);
  if ("schedule" in parsed) return parsed.schedule;
  context.addIssue({ code: "custom", message: parsed.problem });
  return z.NEVER;
});

const scale = z.string().transform(Number)
  .refine((n) => n > 0 && n <= 1, "must be a number above 0 and at most 1, such as 0.01");

/**
 * Each variable with the schema of its text. All may be absent. `config.ts` has the defaults, which depend on
 * PM_ENV.
 */
const SCHEMAS = {
  PM_ENV: oneOf("local", "test", "production").optional(),
  PM_ENV_NAME: z.string().max(40, "must have at most 40 characters").optional(),
  PM_HOST: z.string().regex(
    /^[0-9a-f.:]+$|^localhost$/i,
    "must be an address to listen on, such as 127.0.0.1 or ::",
  )
    .optional(),
  PM_PORT: whole(0, 65_535).optional(),
  PM_STORE: z.string().optional(),
  PM_OUTBOX: databases.optional(),
  PM_OUTBOX_KEEP_MINUTES: whole(1, MAX_RETAINED_MS / MINUTE_MS).optional(),
  PM_MASTER_KEY: secret.optional(),
  PM_MASTER_KEY_NEXT: secret.optional(),
  PM_KEY_PEPPER: secret.optional(),
  PM_HASH_KEY: secret.optional(),
  PM_REPLACE_SECRETS: z.string().optional(),
  PM_FIRST_KEY: apiKey.optional(),
  PM_TRANSFER_KEY: transferKey.optional(),
  PM_PUBLIC_URL: publicUrl.optional(),
  PM_API_HOST: host.optional(),
  PM_CONSOLE_HOST: host.optional(),
  PM_PLATFORM_DOMAIN: host.optional(),
  PM_TRUSTED_PROXIES: proxies.optional(),
  PM_IDLE_TIMEOUT_SECONDS: whole(1, 86_400).optional(),
  PM_ALLOWED_TARGETS: targets.optional(),
  PM_INTERNAL_TARGETS: internalTargets.optional(),
  PM_ALLOWED_NETWORKS: networks.optional(),
  PM_EGRESS_PROXY: egressProxy.optional(),
  PM_EGRESS_ADDRESSES: egressAddresses.optional(),
  PM_SMTP_URL: smtpUrl.optional(),
  PM_SMTP_FROM: smtpFrom.optional(),
  ...OIDC_VARIABLES.shape,
  PM_HTTP_TRANSPORT: oneOf("undici", "fetch").optional(),
  PM_USER_AGENT: z.string().regex(
    /^[\x21-\x7e]([\x20-\x7e]{0,198}[\x21-\x7e])?$/,
    "must be one line of 1 to 200 visible ASCII characters, such as Acme-Hooks/1.0",
  ).optional(),
  PM_METRICS: oneOf("keys", "open").optional(),
  PM_UNKNOWN_TYPES: oneOf("refuse", "register").optional(),
  PM_SVIX_API: oneOf("on", "off").optional(),
  PM_SVIX_JWT_SECRET: z.string().transform((text) => new Secret(new TextEncoder().encode(text))).optional(),
  PM_NOTIFICATIONS: oneOf("on", "off").optional(),
  PM_MAX_IN_FLIGHT: whole(1, 10_000).optional(),
  PM_MAX_PER_ENDPOINT: whole(1, 10_000).optional(),
  PM_ENDPOINTS_PER_TENANT: whole(1, MAX_ENDPOINTS_PER_TENANT).optional(),
  PM_RETENTION_DAYS: whole(1, MAX_EVENTS_DAYS).optional(),
  PM_DEFAULT_POLICY: defaultPolicy.optional(),
  PM_STORAGE_QUOTA_MB: whole(1, 999_999_999).optional(),
  PM_RESPONSE_BUDGET_MB: whole(0, 999_999_999).optional(),
  PM_EVENTS_PER_SECOND: whole(0, MAX_RATE).optional(),
  PM_EVENT_BYTES_PER_SECOND: whole(0, MAX_RATE).optional(),
  PM_REQUESTS_PER_MINUTE: whole(0, MAX_RATE).optional(),
  PM_TENANT_REQUESTS_PER_MINUTE: whole(0, MAX_RATE).optional(),
  PM_JOB_SHARDS: whole(1, 256).optional(),
  PM_WORKERS_LOCATION: oneOf(...WORKERS_PLACEMENT.PM_WORKERS_LOCATION).optional(),
  PM_WORKERS_JURISDICTION: oneOf(...WORKERS_PLACEMENT.PM_WORKERS_JURISDICTION).optional(),
  PM_DELIVERIES: oneOf("on", "off").optional(),
  PM_RETRY_SCHEDULE: schedule.optional(),
  PM_RETRY_SCALE: scale.optional(),
  PM_DOORBELL: oneOf("auto", "off").optional(),
  PM_HOT_HANDOFF: oneOf("auto", "off").optional(),
  PM_LOG: oneOf("debug", "info", "warn", "error", "off").optional(),
  PM_LOG_SUCCESSES: whole(0, MAX_RATE).optional(),
  // For the commands of `cli/`. The service does not read them, but knows them: both may share one
  // environment.
  PYLOTA_URL: z.string().optional(),
  PYLOTA_KEY: z.string().optional(),
};

/** A name that only one of `SCHEMAS` and `VARIABLE_NAMES` has does not compile. */
type Listed = typeof VARIABLE_NAMES[number];
type ListedSchemas = Record<Listed, z.ZodType> & Record<Exclude<keyof typeof SCHEMAS, Listed>, never>;

export const VARIABLES = z.strictObject(SCHEMAS satisfies ListedSchemas);

export type Variables = z.infer<typeof VARIABLES>;
