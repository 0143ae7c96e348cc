/**
 * What handlers get besides the request: the store, the actors and the ports. `createService` builds one for
 * the process; a test builds its own. All members are interfaces, so a route knows no implementation
 * but the actors it calls.
 */
import type { PublicUrl } from "../../lib/settings/public_url.ts";
import type { Receiver } from "../../actors/delivery/matching/matcher.ts";
import type { FilterTried } from "../../actors/delivery/operator/try_filter.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import type { Committer } from "../../lib/store/committer.ts";
import type { Away } from "../../lib/store/away.ts";
import type { Kv, Write } from "../../lib/store/kv.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { DeadLetter } from "../../lib/store/rows/jobs.ts";
import type { Schema } from "../../lib/store/schema.ts";
import type { BudgetOf } from "../../lib/runtime/budget.ts";
import type { Rates } from "../../lib/settings/rates.ts";
import type { Log } from "../../lib/runtime/log.ts";
import type { Metrics } from "../../lib/runtime/metrics.ts";
import type { Random, Sandbox, Timers } from "../../lib/runtime/ports.ts";
import type { SideWork } from "../../lib/runtime/workers/side_work.ts";
import type { EndpointId, EventKey, Id, Ids, PartnerId } from "../../lib/ids.ts";
import type { GuardedHttp } from "../../lib/http/guarded_http.ts";
import type { Jobs } from "../../lib/store/jobs.ts";
import type { Sealer } from "../../lib/runtime/seal.ts";
import type { Outboxes } from "../../actors/outbox/outboxes.ts";
import type { Owners } from "../../actors/outbox/owner.ts";
import type { Storage } from "../../actors/outbox/storage/storage.ts";
import type { StoredEvent } from "../../lib/store/events/event_store.ts";
import type { EventTypes } from "../../actors/outbox/event_types.ts";
import type { Directory } from "../../actors/delivery/endpoints/directory.ts";
import type { Exchanges } from "../../actors/delivery/attempts/exchange_store.ts";
import type { ScheduleOf } from "../../actors/delivery/attempts/retry_schedule.ts";
import type { CatchUps } from "../../actors/delivery/catch_up/catch_ups.ts";
import type { Recoveries } from "../../actors/delivery/operator/recoveries.ts";
import type { Selection } from "../../actors/delivery/operator/replay.ts";
import type { Listeners } from "../../actors/delivery/listeners/listeners.ts";
import type { Lanes } from "../../actors/delivery/scheduling/lanes.ts";
import type { History } from "../../actors/delivery/history/history.ts";
import type { CancelChoice, Cancelled } from "../../actors/delivery/operator/cancel.ts";
import type { Example, Tested } from "../../actors/delivery/operator/test_delivery.ts";
import type { EndpointTrace } from "../../actors/delivery/operator/trace.ts";
import type { Tried } from "../../actors/delivery/operator/try_transformation.ts";
import type { Doctor } from "../../actors/doctor/doctor.ts";
import type { System } from "../../actors/system.ts";
import type { Roster } from "../../actors/accounts/roster.ts";
import type { TypeDeps } from "../../actors/accounts/endpoints/input.ts";
import type { TenantNames } from "../../actors/accounts/tenant_names.ts";
import type { Catalogue } from "../../actors/outbox/catalogue.ts";
import { firstKey } from "../../actors/accounts/api_keys.ts";
import type { BacklogReader } from "../../actors/delivery/operator/backlog_reader.ts";
import type { KeyMode, ParsedKey } from "../../lib/api_key_text.ts";
import { type KeyCache, makeKeyCache } from "./auth.ts";
import type { AsyncContext } from "../../lib/runtime/async_context.ts";
import type { Challenged } from "../../actors/delivery/operator/challenge.ts";

/** What the routes read of the configuration. */
export interface RouteConfig {
  /** `PM_HASH_KEY`: MACs of cursors, deterministic ids, fingerprints of idempotent requests. */
  hashKey: Uint8Array<ArrayBuffer>;
  /** `PM_KEY_PEPPER`: the HMAC key of stored API keys. */
  keyPepper: Uint8Array<ArrayBuffer>;
  /** The prefix of new keys: `pmk_live_` in production, else `pmk_test_`. */
  keyMode: KeyMode;
  keyMatched?: KeyCache["matched"];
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
  /** The release, shown by `/health` and the OpenAPI document. */
  version: string;
  publicUrl?: PublicUrl | undefined;
  /** What precedes `/console` in an absolute link: `https://example.com/hooks`. Null: the settings do not say. */
  consoleUrl: string | null;
  /** How deliveries leave: `socket` (pinned address) or `fetch` (the fall-back). Shown by `/health`. */
  transport: "socket" | "fetch";
  /** `PM_EGRESS_ADDRESSES`. Shown in the console and the portal. */
  egressAddresses?: readonly string[];
  /** What an operator should know about the settings, in words. Shown by `/health`. */
  notes?: readonly string[];
  /** What is wrong with the egress proxy now. Shown by `/health`. */
  proxyNotes?(): string[];
}

/** What routes ask of the delivery side. */
export interface Deliveries {
  /**
   * Sends one test now, with the example if there is one, and returns the attempt. `extra` writes (audit rows)
   * join its commit.
   */
  test(endpoint: EndpointId, extra: Write[], example?: Example): Promise<Tested>;
  /** Sends a challenge of endpoint verification. Stores nothing. */
  challenge(endpoint: EndpointId): Promise<Challenged>;
  /** Runs code on the endpoint's last events. Changes nothing. */
  tryOut(endpoint: EndpointId, code: string): Promise<Tried[]>;
  /** Counts which of its scope's last events such an endpoint would receive. */
  tryFilter(endpoint: Receiver): Promise<FilterTried>;
  /** Queues a replay. Throws `invalid_request` over 1,000 events. `extra` as above. */
  replay(endpoint: EndpointId, selection: Selection, extra: Write[]): Promise<{ queued: number }>;
  /** What a replay would queue now: each event with the number of its first attempt. Changes nothing. */
  previewReplay(
    endpoint: EndpointId,
    selection: Selection,
  ): Promise<{ key: EventKey; first: number }[]>;
  /**
   * Puts a dead letter's job back and removes the dead letter, in one commit. Null when there
   * is none. `extra` as above.
   */
  redrive(id: Id<"deadLetter">, extra: Write[]): Promise<DeadLetter | null>;
  /** What became of an event at each endpoint that `shown` lets through, and what comes next. */
  trace(event: StoredEvent, shown: (endpoint: EndpointRow) => boolean): Promise<EndpointTrace[]>;
  /** Puts jobs back in line that were parked while a partner was suspended or an endpoint paused. */
  unpark(whose: PartnerId | EndpointId): Promise<unknown>;
  /** Makes due what waits for a throttle that was lifted, or for a rate that has changed. */
  wake(endpoint: EndpointId): Promise<void>;
  /** The same for the endpoints of a tenant whose `endpoint_max_per_second` has changed. */
  wakeTenant(tenant: TenantRow): Promise<void>;
  /** Ends what waits for an endpoint, each delivery with a dead row. `extra` as above. */
  cancel(endpoint: EndpointId, choice: CancelChoice, extra: Write[]): Promise<Cancelled>;
  /** What `cancel` would end now. Changes nothing. */
  previewCancel(endpoint: EndpointId, choice: CancelChoice): Promise<Cancelled>;
  /** Lets the owner of an event go on without it. False: it holds up nothing. Throws `invalid_state`. `extra` as above. */
  skip(endpoint: EndpointRow, event: StoredEvent, extra: Write[]): Promise<boolean>;
  /** Called after a change of an endpoint that may let go what waits in its lines. */
  tend(endpoint: EndpointId): void;
  /** Resolves when every instance appends by an order that has just begun. */
  orderKnown(): Promise<void>;
}

/** One check of `GET /ready`. */
export interface ReadyCheck {
  name: string;
  ok: boolean;
  /** In words: what is wrong, or what is well. */
  message?: string;
}

export interface Services {
  /** False with `--no-deliveries`. */
  isDelivering: boolean;
  kv: Kv;
  /** Which forms of rows may be written. Undefined where no other release can run on the store. */
  schema: Pick<Schema, "version" | "failuresIndexed" | "raisedAt"> | undefined;
  committer: Committer;
  owners: Owners;
  /** Wakes background tasks ahead of their schedule, and tells how they are doing. */
  background: Pick<BackgroundRunner, "wake" | "activity" | "status" | "stuck">;
  /** What tenants store, and the room on the disk. */
  storage: Pick<Storage, "refusal" | "usageOf" | "largest" | "disk" | "requireRoom" | "commitTypes">;
  now(): number;
  timers: Timers;
  /** Carries the viewer's time zone through a request of the console. */
  asyncContext?: AsyncContext | undefined;
  ids: Ids;
  random: Random;
  config: RouteConfig;
  log: Log;
  metrics: Metrics;
  sealer: Pick<Sealer, "seal" | "open">;
  /** Judges a URL when an endpoint is created or changed. */
  guard: Pick<GuardedHttp, "check" | "tlsFailing" | "whyNoTls" | "network" | "ownFaults">;
  /** What this instance knows of endpoints and erased events. */
  directory: Pick<Directory, "invalidate" | "refresh" | "endpoint">;
  deliveries: Deliveries;
  /** `PM_ENDPOINTS_PER_TENANT`. */
  endpointsPerTenant: number;
  /** `PM_RETENTION_DAYS`. */
  eventsDays: number;
  /** The retry schedule in force. */
  scheduleOf: ScheduleOf;
  /** How much waits for each endpoint, and how much it missed. */
  backlog: Pick<BacklogReader, "read" | "sample">;
  /** What was sent to endpoints, and what came back. */
  exchanges: Pick<Exchanges, "of" | "latest" | "erase">;
  /** Where many deliveries stand, and counts of attempts. */
  history: Pick<
    History,
    "endpointsOf" | "progressAt" | "candidatesAt" | "counts"
  >;
  /** Erases the payloads of an event or an owner. */
  erasures: Pick<System["erasures"], "eraseEvent" | "eraseOwner">;
  /** Finds events by an id or by text. */
  search: System["search"];
  /** Events for developers' own machines. */
  listeners: Pick<Listeners, "hear">;
  /** The pace of each endpoint. */
  lanes: Pick<Lanes, "catchUpMs">;
  /** Deliver again what endpoints have not received. */
  recoveries: Pick<Recoveries, "start" | "preview" | "change" | "of">;
  /** Early retries of what waits in backoff. */
  catchUps: Pick<CatchUps, "retryNow" | "resume">;
  /** The outboxes in applications' databases, as their relays tell of them. */
  outboxes: Outboxes;
  /** Tenants by what the application calls them. */
  tenantNames: TenantNames;
  /** Null: the service sends no e-mail alerts. */
  alerts: Pick<NonNullable<System["alerts"]>, "wake"> | null;
  /** Deletes a tenant, and begins to remove its rows. */
  deleteTenant: System["deleteTenant"];
  /** The names of all tenants and endpoints. */
  roster: { read(): Promise<Roster> };
  /** The built-in event types. */
  catalogue: Catalogue;
  /** The tenants' own event types, with their compiled schemas cached. */
  eventTypes: EventTypes;
  /** Whether the platform has an identity or a domain, or ever had one. */
  mail: TypeDeps["mail"];
  jobs: Pick<Jobs, "instance" | "shards" | "head" | "wakeups">;
  keyCache: KeyCache;
  ready(): Promise<ReadyCheck[]>;
  /** See `PipelineSettings`. */
  memoryBytes: number | null;
  /** Null: memory is ample, and no body waits for room. */
  bodyMemory: System["bodyMemory"];
  budgetOf: BudgetOf;
  /** Spaces a tenant's changes of endpoints while others have events. Absent, or null: no wait. */
  paceChange?(tenant: string): Promise<void> | null;
  /** For work that may take longer than the event loop may stand still. */
  sideWork: SideWork;
  doctor: Pick<Doctor, "examine" | "examineDeep" | "receiver">;
  /** Runs endpoints' own code. */
  sandbox: Sandbox;
  /** What callers are told while a remote store does not answer. */
  away: Pick<Away, "unless">;
}

/** What `System` does not have. `timers` are those of requests. */
export type ServiceParts = Pick<
  Services,
  | "config"
  | "log"
  | "metrics"
  | "timers"
  | "ready"
  | "away"
  | "budgetOf"
  | "paceChange"
  | "sideWork"
  | "doctor"
  | "asyncContext"
>;

export function servicesOf(system: System, parts: ServiceParts): Services {
  const { firstKey: key, keyPepper: pepper, keyMode: mode } = parts.config;
  const first = key && { lookup: key.lookup, make: () => firstKey({ ...system, pepper, mode }, key) };
  return {
    ...system,
    ...parts,
    keyCache: makeKeyCache({ ...system, first, matched: parts.config.keyMatched }),
  };
}
