/**
 * The metrics of the service. Each process has one registry. Labels are codes and patterns: never a tenant's
 * text, nor the id of a message, a thread or an identity.
 */
import { metrics as otel } from "@opentelemetry/api";
import { ATTEMPT_ERRORS } from "../failures/attempt_errors.ts";
import { DISABLED_REASONS } from "../failures/disabled_reasons.ts";
import { invariant } from "../errors.ts";
import { Instrument, type Labels, type MetricShape, type Totals } from "./instruments.ts";
import { LOSS_REASONS } from "../failures/loss_reasons.ts";
import { UNRECORDED_REASONS } from "../failures/unrecorded_reasons.ts";

/** Bounds in ms. 30 s and 120 s are the service objective (docs/operate/monitoring.md). */
const LATENCY_MS = [
  5,
  10,
  25,
  50,
  100,
  250,
  500,
  1_000,
  2_500,
  5_000,
  10_000,
  30_000,
  60_000,
  120_000,
  600_000,
  3_600_000,
];
const HTTP_MS = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000];

const EVENT_CLASSES: readonly Labels[] = [{ event_class: "inbound" }, { event_class: "other" }];

/**
 * Every metric. A new one is an entry here and a line where it is counted. `/metrics`, the operator's guide
 * (routes/docs/guides.ts) and the dashboard's last panel show it from here.
 */
export const METRICS = {
  webhook_attempts_total: {
    kind: "counter",
    help: "Delivery attempts by result, including test deliveries.",
    labels: ["result"],
    initial: ["succeeded", ...Object.keys(ATTEMPT_ERRORS)].map((result) => ({ result })),
  },
  webhook_dead_total: {
    kind: "counter",
    help: "Deliveries whose last scheduled attempt failed.",
    labels: ["event_class"],
    initial: EVENT_CLASSES,
  },
  webhook_skipped_total: {
    kind: "counter",
    help: "Deliveries that a transformation skipped. They are not attempts.",
    labels: [],
  },
  webhook_disabled_total: {
    kind: "counter",
    help: "Endpoints disabled by the service.",
    labels: ["reason"],
    initial: Object.keys(DISABLED_REASONS).map((reason) => ({ reason })),
  },
  webhook_early_attempts_total: {
    kind: "counter",
    help: "Attempts made ahead of the retry schedule, after an outage or on request.",
    labels: ["result"],
    initial: [{ result: "succeeded" }, { result: "failed" }],
  },
  webhook_lost_total: {
    kind: "counter",
    help: "Deliveries that ended without an attempt, for a reason that no person chose. " +
      "An event that is lost before it is routed counts once. If its job is damaged too, only the damaged rows are reported.",
    labels: ["reason"],
    initial: Object.keys(LOSS_REASONS).map((reason) => ({ reason })),
  },
  webhook_lost_deliveries: {
    kind: "gauge",
    help: "Deliveries that all instances have lost in the last 24 hours. A restart does not reset it.",
    labels: [],
  },
  webhook_repaired_total: {
    kind: "counter",
    help: "Dropped deliveries that were found and repaired: they had neither a final result nor a job.",
    labels: ["kind"],
    initial: [{ kind: "first_attempt" }, { kind: "retry" }, { kind: "order" }],
  },
  webhook_unrecorded_total: {
    kind: "counter",
    help: "Requests whose result could not be recorded, so that receivers may get them again.",
    labels: ["reason"],
    initial: Object.keys(UNRECORDED_REASONS).map((reason) => ({ reason })),
  },
  webhook_throttled_total: {
    kind: "counter",
    help: "Times that a receiver's Retry-After stopped the requests to its endpoint.",
    labels: [],
  },
  webhook_delivery_faults_total: {
    kind: "counter",
    help: "Requests that failed on our side, such as at our DNS or egress proxy. They use no attempt.",
    labels: ["reason"],
  },
  webhook_delivery_latency_ms: {
    kind: "histogram",
    help: "Milliseconds from an event to its first success at an endpoint, without resends. " +
      "The class inbound is received mail, and other is every other event.",
    labels: ["event_class", "first_attempt"],
    buckets: LATENCY_MS,
    initial: EVENT_CLASSES.map((labels) => ({ ...labels, first_attempt: "succeeded" })),
  },
  outbox_undispatched_age_ms: {
    kind: "histogram",
    help: "Milliseconds from an event's commit to its fan-out.",
    labels: ["owner"],
    buckets: LATENCY_MS,
  },
  webhook_ssrf_blocked_total: { kind: "counter", help: "Attempts the SSRF guard refused.", labels: [] },
  alert_emails_total: {
    kind: "counter",
    help:
      "E-mail alerts and confirmations by result: sent, deferred (tried again later), failed (given up) or digested (over a budget).",
    labels: ["kind", "result"],
    initial: ["alert", "confirmation"].flatMap((kind) =>
      ["sent", "deferred", "failed"].map((result) => ({ kind, result }))
    ),
  },
  http_requests_total: {
    kind: "counter",
    help: "API requests by route pattern, method, status class and code.",
    labels: ["route", "method", "status", "code"],
  },
  http_ms: {
    kind: "histogram",
    help: "Milliseconds from a request's headers to its response.",
    labels: ["route", "method", "status", "code"],
    buckets: HTTP_MS,
  },
  rate_limited_total: { kind: "counter", help: "Requests refused by a rate limit.", labels: ["bucket"] },
  store_unavailable: {
    kind: "gauge",
    help: "1 for the cause that keeps this instance from committing events to its store, else 0. " +
      "The causes are unreachable (also while the store starts or stops), full (no disk space), out_of_connections, " +
      "read_only (such as a standby), login_refused, locked (by another process or transaction), " +
      "refused (a missing privilege, a used-up quota or a wrong KV token) and broken (damaged, or without its tables).",
    labels: ["cause"],
  },
  store_held: {
    kind: "gauge",
    help: "1 while the store is held, because it was restored or copied and nobody has promoted it, else 0.",
    labels: [],
  },
  store_connections_missing: {
    kind: "gauge",
    help: "Connections that this instance lacks because the store's database allows no more.",
    labels: [],
  },
  background_task_stuck: {
    kind: "gauge",
    help: "1 while a background task of this instance has work and makes no progress, else 0. " +
      "The limit is 45 seconds for outbox_relay, 1 minute for ingestion, 5 minutes for deliveries, and 15 minutes " +
      "for alert_emails and tasks that read the whole backlog. It is 2 minutes for others, such as pump, sweep and retention.",
    labels: ["task"],
  },
  background_task_progress_age_ms: {
    kind: "gauge",
    help:
      "Milliseconds since a background task last made progress. It also grows while the task has no work.",
    labels: ["task"],
  },
  store_damaged_rows: {
    kind: "gauge",
    help: "Damaged rows whose reports have not been cleared. It should be 0.",
    labels: [],
  },
  clock_step_ms: {
    kind: "gauge",
    help:
      "The clock's last step within the last hour, negative for a step back, else 0. Downtime is no step.",
    labels: [],
  },
  clock_offset_ms: {
    kind: "gauge",
    help: "How far this machine's clock, which dates signatures, is ahead of the service's time.",
    labels: [],
  },
  clock_horizon_lag_ms: {
    kind: "gauge",
    help: "How far deletions are behind the clock, after a step forward or downtime.",
    labels: [],
  },
  dlq_items: {
    kind: "gauge",
    help: "Dead letters: jobs that kept throwing inside the service, counted up to 10,000. It should be 0.",
    labels: [],
  },
  storage_largest_tenant_bytes: {
    kind: "gauge",
    help: "Bytes stored by the largest tenant that this instance knows. GET /v1/tenants names it.",
    labels: [],
  },
  storage_fullest_quota_ratio: {
    kind: "gauge",
    help: "How much of its quota the fullest tenant uses: 1 when it is reached, 0 when none has a quota.",
    labels: [],
  },
  storage_disk_free_ratio: {
    kind: "gauge",
    help: "Free part of the disk that the store's file is on. Absent for other stores.",
    labels: [],
  },
  retention_lag_ms: {
    kind: "gauge",
    help:
      "Milliseconds by which retention's oldest row or hourly pass is overdue. Up to two hours is normal.",
    labels: [],
  },
  jobs_oldest_due_age_ms: {
    kind: "gauge",
    help: "Milliseconds that the oldest due job has waited. Above a minute, delivery is falling behind.",
    labels: [],
  },
  webhook_waiting_events: {
    kind: "gauge",
    help: "Events that are pending or retrying, over all endpoints.",
    labels: [],
  },
  webhook_waiting_oldest_age_ms: {
    kind: "gauge",
    help: "Milliseconds since the oldest pending or retrying event occurred; 0 when none waits.",
    labels: [],
  },
  webhook_incident_endpoints: {
    kind: "gauge",
    help: "Endpoints with an incident, by whose fault it is: service, sender or receiver.",
    labels: ["fault"],
  },
  webhook_failing_endpoints: {
    kind: "gauge",
    help: "Endpoints whose status is failing.",
    labels: [],
  },
  webhook_outage_tenants: {
    kind: "gauge",
    help: "Tenants with a receiver that is down.",
    labels: [],
  },
  webhook_recent_outage_tenants: {
    kind: "gauge",
    help: "Tenants with a receiver that went down in the last 15 minutes.",
    labels: [],
  },
  webhook_degraded_endpoints: {
    kind: "gauge",
    help:
      "Endpoints at which an event type, or a large share of requests, keeps failing while others succeed.",
    labels: [],
  },
  webhook_delayed_endpoints: {
    kind: "gauge",
    help: "Endpoints that are degraded because their events wait too long, by their status_reason.",
    labels: ["reason"],
  },
  webhook_missed_events: {
    kind: "gauge",
    help: "Events that were not delivered because their endpoint was disabled, over all endpoints.",
    labels: [],
  },
  outbox_undispatched_events: {
    kind: "gauge",
    help: "Events that wait for their fan-out, which finds their endpoints.",
    labels: [],
  },
  outbox_undispatched_oldest_age_ms: {
    kind: "gauge",
    help: "Age in milliseconds of the oldest event that waits for its fan-out; 0 when none waits.",
    labels: [],
  },
  app_outboxes_stopped: {
    kind: "gauge",
    help: "Outboxes in applications' databases that have stopped.",
    labels: [],
  },
  app_outbox_waiting_events: {
    kind: "gauge",
    help: "Events that wait in the outboxes of applications.",
    labels: [],
  },
  app_outbox_waiting_oldest_age_ms: {
    kind: "gauge",
    help: "Age in milliseconds of the oldest event in an application's outbox; 0 when none waits.",
    labels: [],
  },
  app_outbox_refused_events: {
    kind: "gauge",
    help: "Events in applications' outboxes that were refused, such as those of an unknown type.",
    labels: [],
  },
  process_start_time_seconds: {
    kind: "gauge",
    help: "When this process started, in Unix seconds. Its counters began at 0 then.",
    labels: [],
  },
} as const satisfies Record<string, MetricShape>;

export type MetricName = keyof typeof METRICS;

export interface Metrics {
  /** Adds `by` (default 1) to a counter. */
  count(name: MetricName, labels?: Labels, by?: number): void;
  /** Adds an observation to a histogram. */
  observe(name: MetricName, value: number, labels?: Labels): void;
  /** Sets a gauge. */
  gauge(name: MetricName, value: number, labels?: Labels): void;
  /** All metrics as Prometheus text. */
  render(): string;
}

export interface MetricsRegistry extends Metrics {
  /** By metric. `makeMetrics` continues from them. */
  totals(): Record<string, Totals>;
}

const NO_LABELS: Labels = {};

/** One metric, for a process that has no registry yet. */
export const makeInstrument = (name: MetricName, attributes: Labels = NO_LABELS): Instrument =>
  new Instrument(name, METRICS[name], otel.getMeter("pylota-webhooks"), attributes);

/** A registry of all `METRICS`. It records the same in the global OpenTelemetry meter. */
export function makeMetrics(
  attributes: Labels = NO_LABELS,
  earlier: Readonly<Record<string, Totals>> = {},
): MetricsRegistry {
  const all = new Map<string, Instrument>();
  for (const name of Object.keys(METRICS) as MetricName[]) {
    const instrument = makeInstrument(name, attributes);
    instrument.restore(earlier[name]);
    all.set(name, instrument);
  }

  const record = (kind: MetricShape["kind"], name: string, value: number, labels: Labels): void => {
    const instrument = all.get(name);
    invariant(instrument?.shape.kind === kind, `metric ${name} is a ${kind}`);
    instrument.record(value, labels);
  };
  return {
    count: (name, labels = NO_LABELS, by = 1) => record("counter", name, by, labels),
    observe: (name, value, labels = NO_LABELS) => record("histogram", name, value, labels),
    gauge: (name, value, labels = NO_LABELS) => record("gauge", name, value, labels),
    totals: () => Object.fromEntries([...all].map(([name, instrument]) => [name, instrument.totals()])),
    render: () => [...all.values()].map((instrument) => instrument.render()).join(""),
  };
}

/** The `event_class` label: `inbound` for mail that came in, `other` for the rest. */
export const eventClass = (type: string): "inbound" | "other" =>
  type === "message.received" || type === "message.quarantined" ? "inbound" : "other";
