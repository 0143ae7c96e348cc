/**
 * What the server has for its handlers besides the request: the system's actors and ports, and a few parts that
 * only requests need. `createService` builds one set for the process; a test builds its own. The server and the
 * console take the whole set. A route states what it needs of it (`Route` in `table.ts`).
 */
import { firstKey, type KeyDeps } from "../../actors/accounts/keys/api_keys.ts";
import { type KeyCache, makeKeyCache } from "../../actors/accounts/key_cache.ts";
import type { Doctor } from "../../actors/doctor/doctor.ts";
import type { System } from "../../actors/system.ts";
import type { KeyMode, ParsedKey } from "../../lib/api_key_text.ts";
import type { OidcClient } from "../../lib/oidc/client.ts";
import type { Assets } from "../../lib/runtime/assets.ts";
import type { AsyncContext } from "../../lib/runtime/async_context.ts";
import type { BudgetOf } from "../../lib/runtime/budget.ts";
import type { Log } from "../../lib/runtime/log.ts";
import type { Metrics } from "../../lib/runtime/metrics.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { SideWork } from "../../lib/runtime/workers/side_work.ts";
import type { PublicUrl } from "../../lib/settings/public_url.ts";
import type { Rates } from "../../lib/settings/rates.ts";
import type { Away } from "../../lib/store/faults/away.ts";
import type { StoreHealth } from "../../lib/store/faults/outage.ts";
import type { UsageCounter } from "../../actors/delivery/stats/usage/counter.ts";

/** What the routes read of the configuration. */
export interface RouteConfig {
  /** `PM_HASH_KEY`: MACs of cursors, deterministic ids, fingerprints of idempotent requests. */
  hashKey: Uint8Array<ArrayBuffer>;
  /** `PM_KEY_PEPPER`: the HMAC key of stored API keys. */
  keyPepper: Uint8Array<ArrayBuffer>;
  /** The prefix of new keys: `pmk_live_` in production, else `pmk_test_`. */
  keyMode: KeyMode;
  /** `PM_FIRST_KEY`. */
  firstKey: ParsedKey | null;
  /** `PM_METRICS=open`: `/metrics` answers without a key. */
  metricsOpen: boolean;
  /** `PM_SVIX_API=on`. */
  svixApi?: boolean;
  /** `PM_SVIX_JWT_SECRET`. */
  svixJwtSecret?: Uint8Array<ArrayBuffer> | undefined;
  /** Milliseconds a client may take to send a body. */
  bodyDeadlineMs: number;
  /** How much callers may send. */
  rates: Rates;
  /** `PM_OUTBOX_KEEP_MINUTES`, in ms. */
  outboxKeepMs?: number;
  /** The release, shown by `/health` and the OpenAPI document. */
  version: string;
  /** `PM_ENV_NAME`. The console shows it on every page. */
  environment?: string;
  /** `PM_ENV_NAME`, or else `PM_ENV`, as it is written. Shown by `/health`. */
  environmentName?: string;
  publicUrl?: PublicUrl | undefined;
  /** What precedes `/console` in an absolute link: `https://example.com/hooks`. Null: the settings do not say. */
  consoleUrl: string | null;
  /** The same for the API and the URLs of sources. */
  apiUrl?: string | null;
  /** A setting gives `apiUrl`, which is otherwise null or the address that the service listens on. */
  hasPublicUrl?: boolean;
  /** How deliveries leave: `socket` (pinned address) or `fetch` (the fall-back). Shown by `/health`. */
  transport: "socket" | "fetch";
  /** `PM_EGRESS_ADDRESSES`. Shown in the console and the portal. */
  egressAddresses?: readonly string[];
  /** What an operator should know about the settings, in words. Shown by `/health`. */
  notes?: readonly string[];
  /** What is wrong with the egress proxy now. Shown by `/health`. */
  proxyNotes?(): string[];
}

/** One check of `GET /ready`. */
export interface ReadyCheck {
  name: string;
  ok: boolean;
  /** In words: what is wrong, or what is well. */
  message?: string;
}

/** What `System` does not have. */
export interface ServiceParts {
  config: RouteConfig;
  log: Log;
  metrics: Metrics;
  assets: Assets;
  /** The timers of requests. */
  timers: Timers;
  /** Carries the viewer's time zone through a request of the console. */
  asyncContext?: AsyncContext | undefined;
  /** Absent without `PM_OIDC_ISSUER`. */
  oidc?: OidcClient | undefined;
  ready(): Promise<ReadyCheck[]>;
  budgetOf: BudgetOf;
  /** Spaces a tenant's changes of endpoints while others have events. Absent, or null: no wait. */
  paceChange?(tenant: string): Promise<void> | null;
  /** For work that may take longer than the event loop may stand still. */
  sideWork: SideWork;
  doctor: Pick<Doctor, "examine" | "examineDeep" | "receiver">;
  /** What callers are told while a remote store does not answer. */
  away: Pick<Away, "unless">;
  /** Absent where nothing is counted. */
  usageCounter?: Pick<UsageCounter, "refresh">;
  storeHealth?: StoreHealth | undefined;
}

/** No request starts, stops or drives the system. */
type Lifecycle = "start" | "stop" | "sweep" | "poke" | "idle" | "flow";

export interface Services extends Omit<System, Lifecycle>, ServiceParts, Pick<KeyDeps, "pepper" | "mode"> {
  keyCache: KeyCache;
}

export function servicesOf(system: System, parts: ServiceParts): Services {
  const { firstKey: key, keyPepper: pepper, keyMode: mode } = parts.config;
  const first = key && { lookup: key.lookup, make: () => firstKey({ ...system, pepper, mode }, key) };
  const keyCache = makeKeyCache({ ...system, first });
  return { ...system, ...parts, pepper, mode, keyCache };
}
