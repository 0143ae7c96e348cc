/**
 * Applies a count to one endpoint. Its delay, the event about it and the notice for e-mail alerts share one commit under a
 * check of the endpoint's row, so each is written once.
 */
import { rfc3339 } from "../../../lib/events/envelope.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type KvEntryMaybe, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AlertNotice } from "../../../lib/store/rows/alerts.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { delayKeys } from "../../../lib/store/rows/delays.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { showDelay } from "../../outbox/platform/incident_shown.ts";
import { platformEventWrites } from "../../outbox/platform/platform_event.ts";
import { type AnnounceDeps, eventAbout, mayEmitDegraded } from "../degradation/announce.ts";
import { incidentOf, withNotice } from "../endpoints/alert_notices.ts";
import type { Directory } from "../endpoints/directory.ts";
import { TELL_FAILING_EVERY_MS } from "../endpoints/notices.ts";
import { allFail } from "../endpoints/outage.ts";
import { resolvedDelayWrites } from "../endpoints/resolved_incidents.ts";
import { DELAY_REASONS, endpointStatus } from "../endpoints/status.ts";
import type { Target } from "../model/target.ts";
import type { Backlog } from "../stats/backlog.ts";
import { findLateness, lateKinds, type Observations, waitFactsOf } from "./lateness.ts";
import { isStalled, judgeDelay, type Situation } from "./verdict.ts";

export interface DelayReviewDeps extends AnnounceDeps, Observations {
  directory: Pick<Directory, "endpoint">;
  /** When this instance started, Unix ms. */
  startedAt: number;
}

export interface Subject {
  id: EndpointId;
  stored: KvEntryMaybe<EndpointRow>;
  health: HealthRow | null;
  isCured: boolean;
}

interface Announcement {
  row: EndpointRow;
  writes: Write[];
  carry: StoredEvent[];
}

/** Null: nothing changes. */
export async function reviewDelay(
  d: DelayReviewDeps,
  subject: Subject,
  counted: Backlog,
): Promise<Unit | null> {
  const { id, stored, health } = subject, entry = delayKeys.entry(id), waits = counted.waits?.get(id) ?? {};
  // Thousands of endpoints may be down for days, and nothing changes for them.
  const isDown = stored.value?.delayed?.cause === "outage" && stored.value.enabled &&
    allFail(stored.value, health);
  if (isDown && lateKinds(waits, true, counted.at).length > 0) return null;
  const target = await d.directory.endpoint(id);
  const orphan: Unit | null = counted.delayed?.has(id)
    ? { checks: [stored], writes: [{ op: "delete", key: entry }] }
    : null;
  if (stored.value === null || target === null) return orphan;
  const { delayed: was, ...rest } = stored.value;
  // A later count has decided already.
  if (counted.at < Math.max(was?.at ?? 0, was?.calm_since ?? 0, rest.on_time_since ?? 0)) return null;
  const situation = situationOf(d, subject, target, counted), delayed = judgeDelay(situation);
  if (was === undefined && delayed === undefined) return orphan;
  const { row, writes, carry } = delayed === undefined
    ? await end(d, stored.value, target, situation)
    : await announceIfStalled(d, { ...rest, delayed }, target, situation);
  if (JSON.stringify(row.delayed) === JSON.stringify(was)) return null;
  writes.push(
    setRow(endpointKeys.endpoint(id), row),
    delayed === undefined ? { op: "delete", key: entry } : setRow(entry, true),
    ...carry.flatMap((event) => platformEventWrites(event)),
  );
  return { checks: [stored], writes, carry };
}

function situationOf(d: DelayReviewDeps, subject: Subject, target: Target, counted: Backlog): Situation {
  const { stored, health, isCured } = subject;
  const row = { ...stored.value!, max_per_second: target.row.max_per_second },
    { delayed: _, ...undelayed } = row;
  const facts = waitFactsOf(d, counted, row, health), { backlog } = facts;
  const { status } = endpointStatus({
    row: undelayed,
    health,
    suspended: target.suspended,
    codeFails: backlog.for_code !== undefined,
    catchUp: backlog.run ?? null,
  }, d.now());
  return { ...facts, status, isCured, startedAt: d.startedAt, late: findLateness(facts) };
}

/** Whether another incident is open that events report. An incident that only e-mails report does not count. */
const hasOtherIncident = (row: EndpointRow): boolean =>
  row.degraded !== undefined || row.told?.failing_since !== undefined;

/** Recipients who know of an open incident get no e-mail about the delay. That incident sends their all-clear. */
const withDelayNotice = async (
  d: DelayReviewDeps,
  row: EndpointRow,
  notice: AlertNotice,
): Promise<Omit<Announcement, "carry">> =>
  incidentOf(row) === undefined ? await withNotice(d, row, notice) : { row, writes: [] };

async function announceIfStalled(
  d: DelayReviewDeps,
  row: EndpointRow,
  { partner }: Target,
  situation: Situation,
): Promise<Announcement> {
  const delay = row.delayed!, now = d.now();
  const mayTell = !delay.announced && !hasOtherIncident(row) && situation.status !== "paused" &&
    now - (row.told?.degraded_at ?? 0) >= TELL_FAILING_EVERY_MS;
  if (!mayTell || !isStalled(delay, situation)) return { row, writes: [], carry: [] };
  const { item, events } = situation.late!, reason = DELAY_REASONS[delay.cause];
  const data = {
    ...showDelay(delay),
    reason,
    waiting_events: events,
    event_id: item.id,
    event_type: item.type,
  };
  const carry = await mayEmitDegraded(d, row, partner)
    ? [await eventAbout(d, row, partner, "endpoint.degraded", data)]
    : [];
  const { value: state } = await d.kv.get(attemptKeys.deliveryState(row.id, item.event));
  const told = {
    ...row,
    delayed: { ...delay, announced: true as const },
    told: { ...row.told, degraded_at: now },
  };
  const noticed = await withDelayNotice(d, told, {
    ...{ kind: "failing", at: now, since: delay.since, reason: null, continues: false },
    attempt: state?.ids.at(-1) ?? null,
    delayed: { cause: delay.cause, events },
  });
  return { ...noticed, carry };
}

async function end(
  d: DelayReviewDeps,
  { delayed, ...rest }: EndpointRow,
  target: Target,
  { status, isCured, at }: Situation,
): Promise<Announcement> {
  const was = delayed!, now = d.now(), ended = { row: rest, writes: [], carry: [] };
  if (["deleted", "disabled", "paused"].includes(status)) return ended;
  // The end of an outage is listed as such, and a person's cure is no sign that the delay will return.
  const isOwn = was.cause !== "outage" && status !== "failing";
  const row = isOwn && !isCured ? { ...rest, on_time_since: at } : rest;
  const writes = isOwn ? resolvedDelayWrites(target, was, now) : [];
  if (!was.announced) return { ...ended, row, writes };
  // The other incident now owes the all-clear.
  if (row.degraded) {
    return { ...ended, writes, row: { ...row, degraded: { ...row.degraded, announced: true } } };
  }
  if (hasOtherIncident(row)) return { ...ended, row, writes };
  const data = { failing_since: rfc3339(was.since) };
  const carry = await mayEmitDegraded(d, row, target.partner)
    ? [await eventAbout(d, row, target.partner, "endpoint.recovered", data)]
    : [];
  const notice = {
    kind: "recovered",
    at: now,
    since: was.since,
    attempt: null,
    reason: null,
    continues: false,
  } as const;
  const noticed = await withDelayNotice(d, row, notice);
  return { row: noticed.row, writes: [...writes, ...noticed.writes], carry };
}
