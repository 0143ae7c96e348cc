/**
 * A probe: after a change to what an endpoint is sent, one waiting retry is tried early (C1). If it succeeds, a catch-up
 * of all others begins. The change's own commit writes the probe's row, so there is one probe per change, whichever
 * instance sends it, and also after a crash (C2). Only the first event of an ordered line has a retry (Q1).
 *
 *   a change ──▶ requested ── a retry is brought forward ──▶ sent ── its attempt is recorded ──▶ no row
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { COMMIT_SLACK_MS, MAX_DEADLINE_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import { type Check, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import { catchUpKeys, type ProbeRow } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { readState } from "../attempts/delivery_state.ts";
import { covers, withForward } from "../attempts/early_retries.ts";
import { throttledUntil } from "../endpoints/throttle.ts";
import { heldBy } from "../model/target.ts";
import type { FeederDeps } from "./feeder.ts";
import { byLeastTried, findRetries, sendNow, type WaitingRetry } from "./find_retry.ts";
import type { StepDeps } from "./step.ts";
import { begin, isExpired, remove } from "./transitions.ts";

export type ProbeDeps = StepDeps & FeederDeps & PendingDeps;

const FIRST_LOOK_MS = 20;
/** An attempt with the former settings may begin so long after the time of the change. */
const IN_EFFECT_MS = SECOND_MS;

/** For the commit of the endpoint's latest change. None if no retry can be waiting. */
export function probeWrites(row: EndpointRow, health: HealthRow | null): Write[] {
  if (health === null || isExpired(health, row.updated_at)) return [];
  if (row.catch_up === false) return [];
  const new_url = (row.changes ?? []).some(({ number, kinds }) =>
    number > (health.tried?.failed ?? 0) && kinds.includes("url")
  );
  const at = Math.max(row.updated_at, health.last_failure_at ?? 0);
  return [setRow(catchUpKeys.probe(row.id), { at, new_url })];
}

/** @returns the time until the next step, in ms. `idle`: there is no probe, or the endpoint gets no requests. */
export async function stepProbe(endpoint: EndpointId, d: ProbeDeps): Promise<number | "idle" | "succeeded"> {
  const [probe, run, { value: health }] = await d.kv.getMany([
    catchUpKeys.probe(endpoint),
    catchUpKeys.run(endpoint),
    endpointKeys.health(endpoint),
  ]);
  if (probe.value === null) return "idle";
  await d.directory.refresh();
  const target = await d.directory.endpoint(endpoint), now = d.now(), { at, sent } = probe.value;
  const end = (): Promise<"idle"> => remove(probe, d).then(() => "idle");
  if (target === null || target.row.deleted_at !== null || target.row.catch_up === false) return await end();
  if (health === null || isExpired(health, now)) return await end();
  if (!target.row.enabled || heldBy(target) !== null) return "idle";
  if (sent !== undefined) {
    const { row: state } = await readState(d.kv, endpoint, sent.event);
    if (state !== null && state.attempt < sent.attempt) {
      return Math.min(MINUTE_MS, Math.max(FIRST_LOOK_MS, Math.ceil((now - sent.at) / 2)));
    }
    if (state?.status !== "succeeded") return await end();
    await begin(endpoint, "success", d, { probe: probe.value });
    await end();
    return "succeeded";
  }
  const throttled = throttledUntil(target.row, now);
  if (throttled !== null) return throttled - now;
  const retry = await chooseRetry(target.row, probe.value, health, d);
  // An attempt that was in flight at the change may still fail.
  if (retry === null) {
    return now - at > MAX_DEADLINE_MS + COMMIT_SLACK_MS ? await end() : Math.max(SECOND_MS, now - at);
  }
  await send(probe, retry, run.value?.state === "stopped" ? [run] : [], d);
  return FIRST_LOOK_MS;
}

/** Prefers a type that fails alone. Then the event that was tried least. */
async function chooseRetry(
  row: EndpointRow,
  change: ProbeRow,
  health: HealthRow,
  d: ProbeDeps,
): Promise<WaitingRetry | null> {
  const isUntried = (health.tried?.failed ?? 0) < (row.changes?.at(-1)?.number ?? 0);
  const until = change.at + (isUntried ? IN_EFFECT_MS : 0);
  const coverage = { cause: "recovery", since: 0, until, change } as const;
  const isCovered = ({ item, backoff }: WaitingRetry): boolean => covers(coverage, item, backoff, d.now());
  const { suitable } = await findRetries(row.id, isCovered, d);
  const failing = d.incidents.failingTypes(row);
  return suitable.sort(byLeastTried).find(({ item }) => failing.includes(item.type)) ?? suitable[0] ?? null;
}

/** @param stopped a stopped catch-up, which would put the retry back. The row of its outage stays. */
function send(probe: KvEntry<ProbeRow>, retry: WaitingRetry, stopped: Check[], d: ProbeDeps): Promise<void> {
  const { item, backoff } = retry, sent = { event: item.event, attempt: item.attempt, at: d.now() };
  const writes: Write[] = [setRow(probe.key, { ...probe.value, sent })];
  for (const { key } of stopped) writes.push({ op: "delete", key });
  const forwarded = withForward({ cause: "manual", until: probe.value.at }, item, backoff);
  return sendNow(retry, forwarded, { checks: [probe, ...stopped], writes }, d);
}
