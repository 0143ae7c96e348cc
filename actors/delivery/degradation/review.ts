/** One look at an endpoint: merges this instance's results into its evidence, and commits that with the verdict. */
import { takes } from "../../../lib/events/match.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import type { Change } from "../../../lib/store/commit/change.ts";
import { type Check, setRow, type Write } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { incidentKeys, SILENCE_MS, type TypeEvidence } from "../../../lib/store/rows/incidents.ts";
import { incidentOf } from "../endpoints/alert_notices.ts";
import type { Directory } from "../endpoints/directory.ts";
import { healthy, withoutStreak } from "../endpoints/health.ts";
import { allFail } from "../endpoints/outage.ts";
import { allClearDelayMs, explainsStreak } from "./after_outage.ts";
import { announce, type AnnounceDeps } from "./announce.ts";
import { type Delta, hasFailures, mergeEvidence } from "./evidence.ts";
import { isIdle } from "./share.ts";
import { readState } from "../attempts/delivery_state.ts";
import { entryOf } from "./type_streaks.ts";
import { judgeIncident, type Situation, type Verdict } from "./verdict.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { resolvedDegradedWrites } from "../endpoints/resolved_incidents.ts";

export interface ReviewDeps extends AnnounceDeps {
  directory: Pick<Directory, "endpoint">;
}

export interface Look extends Pick<Situation, "mayGrow" | "isFinal"> {
  known: TypeEvidence[];
  delta: Delta;
  deferredAt: number | null;
  /** Types, or `*`, of which somebody has cancelled all deliveries. */
  cancelled: readonly string[];
}

export interface Reviewed extends Verdict {
  types: TypeEvidence[];
  /** What failed has succeeded, and its catch-up is due. */
  isFixed: boolean;
  isAnnounced: boolean;
  /** The all-clear of an outage waits for a later look. */
  isDeferred: boolean;
}

/** For `change`. Its result is null if the endpoint is gone or damaged. */
export async function review(d: ReviewDeps, id: EndpointId, look: Look): Promise<Change<Reviewed | null>> {
  const [[endpoint, stored, current, storedHealth], target] = await Promise.all([
    d.kv.getMany([
      endpointKeys.endpoint(id),
      incidentKeys.evidence(id),
      incidentKeys.incident(id),
      endpointKeys.health(id),
    ]),
    d.directory.endpoint(id).catch((error) => skipDamaged(error) ?? null),
  ]);
  const row = endpoint.value, health = storedHealth.value ?? healthy, now = d.now();
  const checks: Check[] = [endpoint, stored];
  if (row === null || target === null || (row.deleted_at ?? target.row.deleted_at) !== null) {
    const writes = [stored, current].flatMap(({ key, value }): Write[] =>
      value ? [{ op: "delete", key }] : []
    );
    return { unit: writes.length > 0 ? { checks: [stored], writes } : null, result: null };
  }
  if (health.last_success !== undefined) { // it may be from before there was evidence, and of another instance
    const entry = entryOf(look.known, health.last_success.type);
    entry.succeeded_at = Math.max(entry.succeeded_at, health.last_success.at);
  }
  const { evidence, fixedSince } = mergeEvidence(stored.value, look.known, look.delta, now);
  const counts = ({ type }: { type: string }): boolean =>
    row.enabled && takes(row.events, type) && !takes(look.cancelled, type);
  for (const entry of evidence.types) if (!counts(entry)) entry.streak = null;
  // The failures of named types are no share, also once these types have left the incident.
  if (!row.enabled || look.cancelled.includes("*") || current.value?.types.length) evidence.minutes = [];
  const open = current.value && { ...current.value, types: current.value.types.filter(counts) };
  // No further event would show that a burst is over, so its last failure's retry decides.
  const isDrained = open?.share && health.consecutive_failures === 0 && isIdle(evidence, now) &&
    (await readState(d.kv, id, open.share.event)).row?.succeeded;
  if (isDrained) evidence.minutes = [];
  const verdict = judgeIncident({ ...look, open, evidence, allFail: allFail(row, health), now });
  const { incident } = verdict;
  const fixed = (open?.types ?? []).filter(({ type, since }) =>
    !incident?.types.some((named) => named.type === type) &&
    evidence.types.some((entry) => entry.type === type && entry.succeeded_at > since)
  );
  const isUnresolved = open?.share ? evidence.minutes.length === 0 && !isDrained : fixed.length === 0;
  if (open !== null && incident === null) evidence.minutes = [];

  const isExplained = explainsStreak(incident, evidence.types, health);
  const awaitsAllClear = look.deferredAt !== null && incident === null && !allFail(row, health) &&
    (incidentOf(row) ?? Infinity) <= (health.last_success_at ?? 0);
  const isDeferred = awaitsAllClear &&
    (verdict.isSuspect || now - look.deferredAt! < allClearDelayMs(row, evidence.types, look.deferredAt!));

  const { writes, carry } = await announce(d, {
    row,
    partner: target.partner,
    health: isExplained ? withoutStreak(health) : health,
    incident,
    isUnresolved,
    endsOutage: awaitsAllClear && !isDeferred,
  });
  const isAnnounced = writes.length > 0, hasRecovered = open !== null && incident === null && !isUnresolved;
  if (hasRecovered) writes.push(...resolvedDegradedWrites(target, open, now));
  let since = fixed.length > 0 || hasRecovered ? 0 : fixedSince;
  if (isExplained) {
    checks.push(storedHealth);
    writes.push(setRow(endpointKeys.health(id), withoutStreak(health)));
    // These failures may have stopped the catch-up of the other types.
    const { value: run } = await d.kv.get(catchUpKeys.run(id));
    if (run?.state === "stopped") since = Math.min(since, run.since);
  }
  // An outage that is over from the start, so the catch-up follows also after a crash (C2).
  if (since < Infinity) writes.push(setRow(catchUpKeys.outage(id, since), { last_success_at: null }));
  if (JSON.stringify(incident) !== JSON.stringify(current.value)) {
    writes.push(
      incident === null ? { op: "delete", key: current.key } : setRow(incidentKeys.incident(id), incident),
    );
  }
  if (incident === null && !hasFailures(evidence)) {
    if (stored.value !== null) writes.push({ op: "delete", key: stored.key });
  } else if (JSON.stringify(evidence) !== JSON.stringify({ ...stored.value, saved_at: now })) {
    writes.push(setRow(incidentKeys.evidence(id), evidence, { expireIn: SILENCE_MS }));
  }
  return {
    unit: writes.length > 0 ? { checks, writes, carry } : null,
    result: { ...verdict, types: evidence.types, isFixed: since < Infinity, isAnnounced, isDeferred },
  };
}
