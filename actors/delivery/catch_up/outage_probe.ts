/**
 * Probes a receiver that is away, as a circuit breaker does in its half-open state (F3). While several events wait, one of their
 * retries is tried early, after a pause of a tenth of the trouble's age. Its success begins a catch-up of the others.
 *
 * Any failed attempt restarts the pause. The probe's commit also writes the outage's row, so instances take turns, and the
 * sweep finds the endpoint after a restart (C2).
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Run, Task, TaskOptions } from "../../../lib/runtime/background/task.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { hashOf } from "../../../lib/store/jobs/jobs.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { hasEarlyAttemptsLeft, repeatsLeft, spreadDelayMs } from "../attempts/early_budget.ts";
import { asProbe } from "../attempts/early_retries.ts";
import { outageSince, streakOf } from "../endpoints/outage.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import { isOfReceiver } from "../model/failure_kind.ts";
import { heldBy } from "../model/target.ts";
import { lineOf, readLine } from "../order/line.ts";
import type { ProbeDeps } from "./change_probe.ts";
import { findRetries, sendNow, type WaitingRetry } from "./find_retry.ts";

const PAUSE_PART = 0.1, MIN_PAUSE_MS = 10 * SECOND_MS, MAX_PAUSE_MS = 15 * MINUTE_MS;
/** A queue sends at most one probe in this time, so thousands of dead endpoints take turns and cost little CPU (F1). */
const SPACING_MS = 160, YOUNG_MS = 5 * MINUTE_MS;
/** A failure that may be the event's doing is probed only once all requests have failed for this time. */
const UNSURE_AFTER_MS = 2 * MINUTE_MS;

/** When the endpoint's next probe may be sent, Unix ms. Null: its latest attempt has succeeded. */
export function nextProbeAt(health: HealthRow, probedAt = 0): number | null {
  const streak = streakOf(health), last = Math.max(health.last_failure_at ?? 0, probedAt);
  if (streak === null) return null;
  const pauseMs = Math.ceil(PAUSE_PART * (last - streak.began_at));
  return last + Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, pauseMs));
}

/** When this retry may serve as a probe, Unix ms. The few early attempts that may follow side effects are spread out. */
function usableFrom({ item, backoff }: WaitingRetry, health: HealthRow): number {
  const { kind, failed_at, due, not_before = 0 } = backoff,
    { began_at, events, only_event } = streakOf(health)!;
  if (!hasEarlyAttemptsLeft(item, backoff) || kind === "rejected") return Infinity;
  if (backoff.before_work) return not_before;
  // Where several events have failed, they take turns, and each keeps one early attempt for the catch-up.
  const left = repeatsLeft(item, backoff) - Number(only_event === null);
  if (left <= 0) return Infinity;
  const spreadAt = failed_at +
    spreadDelayMs(failed_at - began_at, due - failed_at, left * Math.max(1, events));
  return Math.max(not_before, spreadAt, isOfReceiver(kind) ? 0 : began_at + UNSURE_AFTER_MS);
}

/** Bad events are often neighbours, so among equals the probes go by a hash instead of by age. */
const byLeastTriedApart = ({ item: a }: WaitingRetry, { item: b }: WaitingRetry): number =>
  a.attempt - b.attempt || hashOf(a.event) - hashOf(b.event);

export interface OutageProbeDeps extends ProbeDeps {
  background: BackgroundRunner;
  /** Whether due deliveries of the endpoint wait for its lane in this instance. */
  hasBacklog(endpoint: EndpointId): boolean;
}

export class OutageProbes {
  /** Old outages take turns in their own queue, so that dead endpoints do not delay the probes of a deployment. */
  readonly #young: Task<EndpointId>;
  readonly #old: Task<EndpointId>;

  constructor(readonly d: OutageProbeDeps, options: TaskOptions<EndpointId>) {
    const queue = (name: string, maxAgeMs: number): Task<EndpointId> =>
      d.background.task<EndpointId>(name, async (run, endpoint) => {
        const at = await this.#probe(endpoint, maxAgeMs, run);
        if (at !== null) this.watch(endpoint, at);
      }, { ...options, concurrency: 1 });
    this.#young = queue("outage_probe", YOUNG_MS);
    this.#old = queue("old_outage_probe", Infinity);
  }

  /** When a host that stops idle instances has to wake for the next probe, Unix ms. The sweep of that minute finds it. */
  get nextAt(): number {
    const now = this.d.now();
    return Math.max(now + this.#young.earliestWakeMs(), Math.ceil(now / MINUTE_MS) * MINUTE_MS);
  }

  /** Probes the endpoint for as long as it fails. @param at when to look at it first, Unix ms. The sweep does not advance a planned look. */
  watch(endpoint: EndpointId, at: number = this.d.now() + MIN_PAUSE_MS, by?: "sweep"): void {
    if (by === "sweep" && this.#young.nextWakeMs(endpoint) < Infinity) return;
    this.#young.wakeAfter(Math.min(MAX_PAUSE_MS, Math.max(0, at - this.d.now())), endpoint);
  }

  /** Sends a probe if one is due. @returns when to look again, Unix ms. Null: not before the next failure, or the other queue goes on. */
  async #probe(endpoint: EndpointId, maxAgeMs: number, run: Run): Promise<number | null> {
    // Deliveries that are due already ask the receiver as soon as their lane lets them.
    if (this.d.hasBacklog(endpoint)) return this.d.now() + MIN_PAUSE_MS;
    const { d } = this, { value: health } = await d.kv.get(endpointKeys.health(endpoint));
    const earliest = health && nextProbeAt(health), now = d.now();
    if (health === null || earliest === null || earliest > now) return earliest;
    if (now - streakOf(health)!.began_at > maxAgeMs) return this.#old.wake(endpoint), null;
    await d.directory.refresh();
    const target = await d.directory.endpoint(endpoint).catch(skipDamaged) ?? null;
    if (target === null || target.row.deleted_at !== null || target.row.catch_up === false) return null;
    if (!target.row.enabled || heldBy(target) !== null) return null;
    const since = outageSince(health), { blame, began_at } = streakOf(health)!;
    if (blame === "unknown" && since === null && target.row.ordering !== "owner") return null;
    const outage = await d.kv.get(catchUpKeys.outage(endpoint, since ?? began_at)), row = outage.value;
    const dueAt = Math.max(nextProbeAt(health, row?.probed_at)!, throttledUntil(target.row, now) ?? 0);
    if (dueAt > now) return dueAt;

    // An outage with nothing to probe stays watched, or every sweep would read its retries again.
    let laterAt = row === null ? Infinity : now + MAX_PAUSE_MS;
    const { suitable, seen } = await findRetries(endpoint, (retry) => {
      const from = usableFrom(retry, health);
      if (from > now && from < retry.backoff.due) laterAt = Math.min(laterAt, from);
      return from <= now;
    }, d);
    const [retry] = suitable.sort(byLeastTriedApart);
    if (retry === undefined) return laterAt < Infinity ? Math.ceil(laterAt) : null;
    // A single failing event keeps its schedule, unless later events of its owner wait for it (Q1).
    const { line } = retry.item, stream = seen === 1 && line && await readLine(d.kv, lineOf(endpoint, line));
    if (seen === 1 && !(stream && (stream.row?.last ?? 0) > line.seq)) return row && now + MAX_PAUSE_MS;
    const writes = [setRow(outage.key, { last_success_at: health.last_success_at, probed_at: now })];
    await sendNow(retry, asProbe(retry.item, retry.backoff, now), { checks: [outage], writes }, d);
    await run.sleep(SPACING_MS);
    return nextProbeAt(health, now);
  }
}
