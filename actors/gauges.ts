/** Sets the gauges of `/metrics` from the store and the system's parts. */
import { ApiError } from "../lib/errors.ts";
import type { Metrics } from "../lib/runtime/metrics.ts";
import type { Away } from "../lib/store/faults/away.ts";
import { recordOutage, type StoreHealth } from "../lib/store/faults/outage.ts";
import { dueOf, dueOfWakeup } from "../lib/store/jobs/jobs.ts";
import { DeadLetters } from "../lib/store/jobs/pending_jobs.ts";
import type { OutboxRow } from "../lib/store/rows/outboxes.ts";
import { retentionLagMs } from "../lib/store/rows/retention.ts";
import { storeKeys } from "../lib/store/rows/store.ts";
import { storeFault } from "../lib/store/faults/store_fault.ts";
import type { Backlog } from "./delivery/stats/backlog.ts";
import { whyStopped } from "./outbox/relay/outboxes.ts";
import type { System } from "./system.ts";
import { HOUR_MS, MINUTE_MS } from "../lib/limits.ts";
import { lossesIn } from "./incidents/losses.ts";
import { skipDamaged } from "../lib/store/damage/damaged_row.ts";
import { isUnexpired } from "../lib/runtime/cache.ts";
import { survey } from "./incidents/index/survey.ts";
import { repairIfCostly } from "./incidents/index/repair.ts";
import { faultOf, FAULTS, outagesOf } from "./incidents/faults.ts";
import { DELAY_REASONS } from "./delivery/endpoints/status.ts";
import { isIncident } from "./incidents/trouble.ts";

export interface GaugeDeps extends
  Pick<
    System,
    "kv" | "jobs" | "now" | "backlog" | "outboxes" | "storage" | "background" | "schema" | "lanes" | "guard"
  >,
  Partial<Pick<System, "guardedClock" | "clockOffsetMs" | "hold">> {
  metrics: Metrics;
  away: Pick<Away, "unless">;
  storeHealth?: StoreHealth | undefined;
}

/** Sets the gauges. While the store is away, what is counted in it stays as it was. The rest is wanted just then. */
export async function measure(d: GaugeDeps): Promise<void> {
  await d.away.unless("read", () => measureStore(d), { failFast: true }).catch((error) => {
    if (!(error instanceof ApiError) && storeFault(error) === null) skipDamaged(error);
  });
  const { metrics, storage } = d, { bytes, ofQuota } = storage.largest(), { room } = storage.disk;
  recordOutage(
    d.storeHealth?.fault() ?? null,
    (value, labels) => metrics.gauge("store_unavailable", value, labels),
  );
  metrics.gauge("store_connections_missing", d.storeHealth?.missingConnections() ?? 0);
  metrics.gauge("store_held", d.hold?.() ? 1 : 0);
  measureClock(d);
  metrics.gauge("storage_largest_tenant_bytes", bytes);
  metrics.gauge("storage_fullest_quota_ratio", ofQuota);
  if (room !== null) metrics.gauge("storage_disk_free_ratio", room.free / room.size);
  for (const { name: task, stuckMs, sinceProgressMs } of d.background.status()) {
    metrics.gauge("background_task_stuck", stuckMs === null ? 0 : 1, { task });
    if (sinceProgressMs !== null) metrics.gauge("background_task_progress_age_ms", sinceProgressMs, { task });
  }
}

function measureClock({ metrics, guardedClock, clockOffsetMs }: GaugeDeps): void {
  const { step, horizonLagMs = 0 } = guardedClock?.status() ?? {};
  metrics.gauge("clock_step_ms", step && !step.downtime && step.agoMs < HOUR_MS ? step.ms : 0);
  metrics.gauge("clock_offset_ms", clockOffsetMs?.() ?? 0);
  metrics.gauge("clock_horizon_lag_ms", horizonLagMs);
}

async function measureStore(d: GaugeDeps): Promise<void> {
  const { kv, metrics, jobs, now, backlog } = d;
  let items = 0, damaged = 0, oldest = Infinity;
  for await (const value of new DeadLetters(kv)) {
    if (value.damage === undefined) items++;
    else damaged++;
  }
  for (let shard = 0; shard < jobs.shards; shard++) {
    for (const { key } of await jobs.head(kv, shard, 1)) oldest = Math.min(oldest, dueOf(key));
  }
  for (const { key } of await jobs.wakeups(kv, 1)) oldest = Math.min(oldest, dueOfWakeup(key));
  metrics.gauge("dlq_items", items);
  metrics.gauge("store_damaged_rows", damaged);
  metrics.gauge("webhook_lost_deliveries", (await lossesIn(kv, { level: "platform" }, now())).count);
  metrics.gauge("jobs_oldest_due_age_ms", ageOf(oldest, now()));
  metrics.gauge("retention_lag_ms", retentionLagMs((await kv.get(storeKeys.retention())).value, now()));
  const counted = await backlog.sample();
  measureBacklog(metrics, counted, now());
  await measureTroubles(d, counted);
  measureOutboxes(metrics, await d.outboxes.list(), now());
}

/** Scrapes repeat a survey of more endpoints than this only once a minute. */
const FEW_ENDPOINTS = 100;
const surveyedUntil = new WeakMap<Metrics, number>();

async function measureTroubles(d: GaugeDeps, counted: Backlog): Promise<void> {
  const { metrics, now } = d;
  if (isUnexpired(surveyedUntil.get(metrics) ?? 0, now(), MINUTE_MS)) return;
  const troubles = await survey(d, { scope: { level: "platform" } }, { counted, own: null });
  const { surveyed, found } = troubles, { tenants, recent } = outagesOf(surveyed, now());
  repairIfCostly(d, troubles);
  if (surveyed.length > FEW_ENDPOINTS) surveyedUntil.set(metrics, now() + MINUTE_MS);
  metrics.gauge("webhook_failing_endpoints", surveyed.filter(({ status }) => status === "failing").length);
  metrics.gauge(
    "webhook_degraded_endpoints",
    surveyed.filter(({ row }) => row.enabled && row.degraded).length,
  );
  for (const reason of new Set(Object.values(DELAY_REASONS))) {
    const delayed = surveyed.filter((one) => one.row.delayed && one.reason === reason);
    metrics.gauge("webhook_delayed_endpoints", delayed.length, { reason });
  }
  metrics.gauge("webhook_outage_tenants", tenants);
  metrics.gauge("webhook_recent_outage_tenants", recent);
  for (const fault of FAULTS) {
    metrics.gauge(
      "webhook_incident_endpoints",
      found.filter((one) => isIncident(one) && faultOf(one) === fault).length,
      { fault },
    );
  }
}

function measureOutboxes(metrics: Metrics, outboxes: readonly OutboxRow[], now: number): void {
  let stopped = 0, waiting = 0, refused = 0, oldest = Infinity;
  for (const outbox of outboxes) {
    if (whyStopped(outbox, now) !== null) stopped++;
    waiting += outbox.waiting;
    refused += outbox.refused.count;
    oldest = Math.min(oldest, outbox.oldest_at ?? Infinity);
  }
  metrics.gauge("app_outboxes_stopped", stopped);
  metrics.gauge("app_outbox_waiting_events", waiting);
  metrics.gauge("app_outbox_waiting_oldest_age_ms", ageOf(oldest, now));
  metrics.gauge("app_outbox_refused_events", refused);
}

/** What successes cannot tell: how much still waits, and for how long. */
function measureBacklog(metrics: Metrics, { endpoints, unrouted }: Backlog, now: number): void {
  let waiting = 0, missed = 0, oldest = Infinity;
  for (const backlog of endpoints.values()) {
    waiting += backlog.waiting;
    missed += backlog.missed;
    oldest = Math.min(oldest, backlog.oldest_waiting_at ?? Infinity);
  }
  metrics.gauge("webhook_waiting_events", waiting);
  metrics.gauge("webhook_waiting_oldest_age_ms", ageOf(oldest, now));
  metrics.gauge("webhook_missed_events", missed);
  metrics.gauge("outbox_undispatched_events", unrouted.events);
  metrics.gauge("outbox_undispatched_oldest_age_ms", ageOf(unrouted.oldest_at ?? Infinity, now));
}

const ageOf = (at: number, now: number): number => Math.max(0, now - Math.min(at, now));
