/**
 * The configuration: read once from `PM_*` and checked as a whole. If anything is missing or malformed, the
 * start stops. It lists every fault, with the variable's name and what it must look like.
 */
import { MINUTE_MS, SECOND_MS } from "../limits.ts";
import type { Proxies } from "../listen/client.ts";
import { DEFAULT_KEEP_MINUTES } from "../postgres/outbox_retention.ts";
import type { Network } from "../private_networks.ts";
import { driverIn } from "../store/open_store.ts";
import type { Storage } from "../store/storage.ts";
import { artifactIn, cleanEnvironment } from "./clean_text.ts";
import { type Secret, VARIABLES, type Variables } from "./config_vars.ts";
import { PROXY_NAMES } from "./known_variables.ts";
import { faultsBetween } from "./config_rules.ts";
import { SUCCESSES_LOGGED } from "./descriptions/service.ts";
import type { Egress } from "./egress.ts";
import { localSecrets, namesGeneratedSecrets } from "./local_secrets.ts";
import { type Logins, withLogins } from "./logins.ts";
import { oidcFaults, oidcOf, type OidcSettings } from "./oidc.ts";
import { pipelineOf } from "./pipeline.ts";
import { consoleUrlOf, type PublicUrl, publicUrlFaults } from "./public_url.ts";
import { type Rates, ratesOf } from "./rates.ts";
import { readSettingFiles, SERVICE_FILE_SETTINGS } from "./setting_files.ts";
import { type Smtp, smtpFaults, smtpOf } from "./smtp.ts";
import { checkStore } from "./store_setting.ts";
import { checkNames, joinedLineFaults, withValues } from "./variable_names.ts";
import type { Kv } from "../store/kv.ts";
import type { Random } from "../runtime/ports.ts";
import { ConfigError } from "./config_error.ts";
import { internalTargetFaults } from "./internal_targets.ts";

export { Secret } from "./config_vars.ts";

const DEFAULT_PORT = 8_000;

export interface Secrets {
  /** `PM_MASTER_KEY`: seals signing secrets. */
  readonly masterKey: Secret;
  readonly masterKeyNext: Secret | null;
  /** `PM_KEY_PEPPER`: HMAC of API keys. */
  readonly keyPepper: Secret;
  /** `PM_HASH_KEY`: deterministic ids, cursors, fingerprints. */
  readonly hashKey: Secret;
  /** `PM_FIRST_KEY`: the text of an API key. */
  readonly firstKey: Secret | null;
  /** `PM_TRANSFER_KEY`: the only key that may export or import the store. */
  readonly transferKey: Secret | null;
}

/** All settings but the secrets, which may still have to be made (local and test). */
export interface Settings {
  readonly env: "local" | "test" | "production";
  readonly envName?: string;
  readonly host: string;
  readonly port: number;
  /** `PM_STORE`: where the store is. The host's drivers say what it may be. */
  readonly store: string;
  /** `PM_OUTBOX`: URLs of applications' databases whose events are taken. They hold passwords. */
  readonly outboxes: readonly string[];
  /** `PM_OUTBOX_KEEP_MINUTES`, in ms. */
  readonly outboxKeepMs: number;
  /** Absent when no login came from a `NAME_FILE`. */
  readonly logins?: Logins;
  readonly publicUrl?: PublicUrl | undefined;
  /** `PM_API_HOST`, or the name that the platform gives the app. */
  readonly apiHost: string | null;
  readonly consoleHost: string | null;
  readonly platformDomain: string | null;
  /** Whose `X-Forwarded-For` and `X-Forwarded-Proto` count. */
  readonly trustedProxies: Proxies;
  /** `PM_IDLE_TIMEOUT_SECONDS`. Absent: the HTTP server's default. */
  readonly idleTimeoutMs?: number | undefined;
  /** Exact `host:port`, lower case, that may be dialled whatever the guard says. Empty in production. */
  readonly allowedTargets: ReadonlySet<string>;
  /** So may every port of this machine. `deno task dev` alone sets it. */
  readonly allowLoopback?: boolean;
  /** Private networks that endpoints whose URL a platform key set may be in. */
  readonly allowedNetworks: readonly Network[];
  /** `PM_INTERNAL_TARGETS`, as `host:port`. Absent: none. */
  readonly internalTargets?: ReadonlySet<string>;
  readonly egress: Egress;
  /** Null: no e-mail alerts are sent. */
  readonly smtp: Smtp | null;
  /** Null or absent: only API keys sign in to the console. */
  readonly oidc?: OidcSettings | null;
  readonly httpTransport: "undici" | "fetch";
  /** The platform resolves names and refuses private addresses by itself. Only a host sets it. */
  readonly platformGuards?: boolean;
  readonly metrics: "keys" | "open";
  /** Whether `/api/v1` is served. */
  readonly svixApi: boolean;
  /** Verifies the HS256 tokens of `/api/v1`. */
  readonly svixJwtSecret: Secret | null;
  /** A `NAME_FILE` names a file of generated secrets, which may be their only copy. */
  readonly readsGeneratedSecrets?: true;
  /** `PM_REPLACE_SECRETS`: the code of a refused start, which allows secrets that are not the store's. */
  readonly replaceSecrets?: string | undefined;
  readonly doorbell: "auto" | "off";
  readonly pipeline: ReturnType<typeof pipelineOf>;
  readonly rates: Rates;
  /** `PM_JOB_SHARDS`: what a new store gets. Null: what its kind of store wants. */
  readonly jobShards: number | null;
  readonly log: "debug" | "info" | "warn" | "error" | "off";
  /** Attempts that succeeded get so many log lines a second at the most. */
  readonly successesLogged: number;
  /** What is probably a mistake but stops no start, in words for the operator. */
  readonly warnings: readonly string[];
}

export interface Config extends Settings {
  readonly secrets: Secrets;
}

/** What `parseSettings` makes. A secret that is null has to be made, which never happens in production. */
export interface ParsedConfig extends Settings {
  readonly secrets: { readonly [K in keyof Secrets]: Secret | null };
}

/** What the settings depend on in a host. */
export interface Hosting {
  storage: Storage;
  /** What holds without `PM_STORE`, without `PM_HOST` outside production, and without `PM_API_HOST`. */
  defaults(env: Readonly<Record<string, string>>): Pick<Settings, "store" | "host" | "apiHost">;
}

/** Settings from the environment's text. An empty value counts as not set. @throws ConfigError */
export function parseSettings(given: Readonly<Record<string, string>>, hosting: Hosting): ParsedConfig {
  const clean = cleanEnvironment(given);
  // Reported alone: another message might repeat the value, and with it a secret of a later line.
  const joined = joinedLineFaults(clean);
  if (joined.length > 0) throw new ConfigError(joined);
  // Reported alone, too: the other rules would advise generating the secret whose file is missing.
  const { env, faults: ofFiles } = readSettingFiles(clean, SERVICE_FILE_SETTINGS, hosting.storage.files);
  if (ofFiles.length > 0) throw new ConfigError(ofFiles);
  const set = withValues(env);
  const defaults = hosting.defaults(set);
  const fallback = set.PM_ENV === "test" ? ":memory:" : defaults.store;
  const names = checkNames(set);
  const { store, ...ofStore } = checkStore(env, fallback, hosting.storage);
  const parsed = VARIABLES.safeParse(names.own, { jitless: true }); // Compiling costs more than one parse.
  const ofValues = (parsed.error?.issues ?? []).map(({ path, message }) => {
    const name = String(path[0]), artifact = artifactIn(set[name]!);
    return artifact === null ? `${name} ${message}` : `${name} ${message}. It ${artifact}.`;
  });
  const faults = [
    ...ofValues,
    ...names.faults,
    ...ofStore.faults,
    ...faultsBetween(set, hosting.storage, store),
    ...publicUrlFaults(set),
    ...internalTargetFaults(set, Number(set.PM_PORT ?? DEFAULT_PORT)),
    ...smtpFaults(set, defaults.apiHost),
    ...oidcFaults(set, defaults.apiHost),
  ];
  if (!parsed.success || store === undefined || faults.length > 0) throw new ConfigError(faults);
  const egress: Egress = {
    proxy: parsed.data.PM_EGRESS_PROXY ?? null,
    addresses: parsed.data.PM_EGRESS_ADDRESSES ?? [],
    ignoredVariables: PROXY_NAMES.filter((name) => name in set),
  };
  const settings = settingsOf(parsed.data, defaults, {
    store,
    egress,
    ...namesGeneratedSecrets(clean, hosting.storage.files) && { readsGeneratedSecrets: true },
    warnings: [...names.warnings, ...ofStore.warnings],
  });
  return withLogins(settings, clean, hosting.storage);
}

/** `parseSettings` for a process, which prints the warnings on standard error. @throws ConfigError */
export function readSettings(env: Readonly<Record<string, string>>, hosting: Hosting): ParsedConfig {
  const config = parseSettings(env, hosting);
  for (const warning of config.warnings) console.error(warning);
  return config;
}

function settingsOf(
  v: Variables,
  defaults: ReturnType<Hosting["defaults"]>,
  checked: Pick<Settings, "store" | "egress" | "warnings" | "readsGeneratedSecrets">,
): ParsedConfig {
  const env = v.PM_ENV ?? "local";
  return Object.freeze({
    env,
    ...v.PM_ENV_NAME === undefined ? {} : { envName: v.PM_ENV_NAME },
    host: v.PM_HOST ?? (env === "production" ? "0.0.0.0" : defaults.host),
    port: v.PM_PORT ?? DEFAULT_PORT,
    ...checked,
    outboxes: v.PM_OUTBOX ?? [],
    outboxKeepMs: (v.PM_OUTBOX_KEEP_MINUTES ?? DEFAULT_KEEP_MINUTES) * MINUTE_MS,
    publicUrl: v.PM_PUBLIC_URL,
    apiHost: v.PM_API_HOST ?? defaults.apiHost,
    consoleHost: v.PM_CONSOLE_HOST ?? null,
    platformDomain: v.PM_PLATFORM_DOMAIN ?? null,
    trustedProxies: v.PM_TRUSTED_PROXIES ?? [],
    idleTimeoutMs: v.PM_IDLE_TIMEOUT_SECONDS && v.PM_IDLE_TIMEOUT_SECONDS * SECOND_MS,
    allowedTargets: v.PM_ALLOWED_TARGETS ?? new Set<string>(),
    allowedNetworks: v.PM_ALLOWED_NETWORKS ?? [],
    ...v.PM_INTERNAL_TARGETS && { internalTargets: v.PM_INTERNAL_TARGETS },
    smtp: smtpOf(
      v.PM_SMTP_URL,
      v.PM_SMTP_FROM,
      v.PM_CONSOLE_HOST ?? v.PM_PUBLIC_URL?.hostname ?? v.PM_API_HOST ?? defaults.apiHost,
    ),
    oidc: oidcOf(v),
    httpTransport: v.PM_HTTP_TRANSPORT ?? "undici",
    metrics: v.PM_METRICS ?? "keys",
    svixApi: v.PM_SVIX_API === "on",
    svixJwtSecret: v.PM_SVIX_JWT_SECRET ?? null,
    replaceSecrets: v.PM_REPLACE_SECRETS,
    doorbell: v.PM_DOORBELL ?? "auto",
    pipeline: pipelineOf(v),
    rates: ratesOf(v),
    jobShards: v.PM_JOB_SHARDS ?? null,
    log: v.PM_LOG ?? "info",
    successesLogged: v.PM_LOG_SUCCESSES ?? SUCCESSES_LOGGED,
    secrets: Object.freeze({
      masterKey: v.PM_MASTER_KEY ?? null,
      masterKeyNext: v.PM_MASTER_KEY_NEXT ?? null,
      keyPepper: v.PM_KEY_PEPPER ?? null,
      hashKey: v.PM_HASH_KEY ?? null,
      firstKey: v.PM_FIRST_KEY ?? null,
      transferKey: v.PM_TRANSFER_KEY ?? null,
    }),
  });
}

/** Adds the secrets that are not set. They are made once and kept with the store (`local_secrets.ts`). */
export async function completeConfig(
  parsed: ParsedConfig,
  kv: Kv,
  random: Pick<Random, "bytes">,
  storage: Storage,
): Promise<Config> {
  if (allGiven(parsed)) return parsed;
  const { masterKey, keyPepper, hashKey } = parsed.secrets;
  const made = await localSecrets(parsed.store, kv, random, storage);
  return Object.freeze({
    ...parsed,
    secrets: Object.freeze({
      ...parsed.secrets,
      masterKey: masterKey ?? made.masterKey,
      keyPepper: keyPepper ?? made.keyPepper,
      hashKey: hashKey ?? made.hashKey,
    }),
  });
}

function allGiven(parsed: ParsedConfig): parsed is Config {
  const { masterKey, keyPepper, hashKey } = parsed.secrets;
  return masterKey !== null && keyPepper !== null && hashKey !== null;
}

/** In production a store that is missing is far more often a wrong `PM_STORE` than a first start. */
export const mayCreateStore = ({ env, secrets }: ParsedConfig): boolean =>
  env !== "production" || secrets.firstKey !== null;

/** Whether secrets live in the very store whose values they seal. */
export function secretsInStore(parsed: ParsedConfig, storage: Storage): boolean {
  const { file, lasting } = driverIn(storage, parsed.store).can;
  return lasting && !file && !allGiven(parsed);
}

/** Which settings are not as in production, in words for the operator. Shows no value. */
export function notesOf(config: ParsedConfig, storage: Storage): string[] {
  const notes: string[] = [];
  if (secretsInStore(config, storage)) {
    notes.push(
      "The secrets live in the store: production wants PM_MASTER_KEY, PM_KEY_PEPPER and PM_HASH_KEY to be set.",
    );
  }
  if (consoleUrlOf(config, config.port) === null) {
    notes.push(
      "None of PM_PUBLIC_URL, PM_CONSOLE_HOST and PM_API_HOST is set: no portal links can be created.",
    );
  }
  if (config.httpTransport === "fetch" && !config.platformGuards) {
    notes.push(
      "Deliveries leave through fetch: an address is checked, but a rebinding name server could still change it.",
    );
  }
  if (config.allowedTargets.size > 0) {
    notes.push("PM_ALLOWED_TARGETS is set: the guard is open for these targets.");
  }
  if (config.allowedNetworks.length > 0) {
    notes.push(
      "PM_ALLOWED_NETWORKS is set: endpoints whose URL a platform key set may be in these private networks.",
    );
  }
  if (config.pipeline.retryScale !== 1) {
    notes.push("PM_RETRY_SCALE is set: retries come sooner than the schedule says.");
  }
  if (!config.pipeline.hotHandOff) {
    notes.push("PM_HOT_HANDOFF is off: every delivery is read back from the store.");
  }
  if (config.secrets.masterKeyNext !== null) {
    notes.push("PM_MASTER_KEY_NEXT is set: a rotation of the master key is in progress.");
  }
  return notes;
}
