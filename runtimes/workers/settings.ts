/** The `PM_*` settings on Workers: its defaults, and what it refuses by name. */
import { type Hosting, type ParsedConfig, parseSettings } from "../../lib/settings/config.ts";
import { ConfigError } from "../../lib/settings/config_error.ts";
import { MAX_MEMORY_BYTES } from "./platform.ts";
import { OBJECT_STORE } from "./store/driver.ts";
import { textsOf } from "./variables.ts";

/** Of new tenants. An object stores 10 GB at most. */
const RETENTION_DAYS = "7";
const BLOCKED_SMTP_PORT = 25;

const OWN_STORAGE =
  "the store is the engine's Durable Object, and neither a file nor PostgreSQL can be used. " +
  "Unset it, and bring the data with `pylota-webhooks store copy`.";

/** Why a setting cannot be kept, and the one value that it may have. */
const REFUSED: Record<string, { why: string; unless?: string }> = {
  PM_STORE: { why: OWN_STORAGE, unless: OBJECT_STORE },
  PM_OUTBOX: {
    why:
      "the PostgreSQL relay needs a process. Unset it, and run `pylota-webhooks relay` beside your database.",
  },
  PM_ALLOWED_NETWORKS: { why: "the platform refuses private networks. Unset it." },
  PM_INTERNAL_TARGETS: { why: "the platform cannot reach internal hosts. Unset it." },
  PM_EGRESS_PROXY: { why: "deliveries cannot go through a proxy. Unset it." },
  PM_HTTP_TRANSPORT: { why: "deliveries always leave through fetch. Unset it.", unless: "fetch" },
};

/** @param env the Worker's variables, secrets and bindings @throws ConfigError */
export function workerSettings(
  env: Readonly<Record<string, unknown>>,
  storage: Hosting["storage"],
): ParsedConfig {
  const texts = textsOf(env), refusals: string[] = [];
  for (const [name, { why, unless = "" }] of Object.entries(REFUSED)) {
    if (!["", unless].includes(texts[name]?.trim() ?? "")) {
      refusals.push(`${name} must not be set on Cloudflare Workers: ${why}`);
    }
    delete texts[name];
  }
  const defaults = (): ReturnType<Hosting["defaults"]> => ({
    store: OBJECT_STORE,
    host: "127.0.0.1",
    apiHost: null,
  });
  const own = {
    PM_STORE: OBJECT_STORE,
    PM_RETENTION_DAYS: texts.PM_RETENTION_DAYS?.trim() || RETENTION_DAYS,
  };
  let config: ParsedConfig;
  try {
    config = parseSettings({ ...texts, ...own }, { storage, defaults });
  } catch (error) {
    throw error instanceof ConfigError ? new ConfigError([...refusals, ...error.faults]) : error;
  }
  refusals.push(...smtpRefusals(config));
  if (refusals.length > 0) throw new ConfigError(refusals);
  const pipeline = { ...config.pipeline, memoryBytes: MAX_MEMORY_BYTES };
  return { ...config, httpTransport: "fetch", platformGuards: true, pipeline };
}

function smtpRefusals({ smtp }: ParsedConfig): string[] {
  if (smtp?.server.port === BLOCKED_SMTP_PORT) {
    return [
      "PM_SMTP_URL must not have port 25 on Cloudflare Workers, which blocks it. Use 587, or smtps://.",
    ];
  }
  return smtp?.server.caFile
    ? ["PM_SMTP_URL must not have the option ca on Cloudflare Workers: only public authorities are trusted."]
    : [];
}
