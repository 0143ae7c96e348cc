/**
 * What needs a person in a place, one incident for each cause (`grouping.ts`). Faults of the service itself are
 * incidents of the platform.
 */
import { type Lru, makeLru } from "../../lib/lru.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Rejection } from "../../lib/store/rows/rejections.ts";
import type { RefusalPeriod, RefusingSource, TroubledSource } from "../../lib/store/rows/source_activity.ts";
import { scopeName } from "../../lib/store/rows/tenants.ts";
import type { Backlog } from "../delivery/stats/backlog.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { countOf, rejectionsIn, repeatsOf, seesRejections } from "../ingest/rejections/read.ts";
import { type MissingFormReport, missingFormsIn } from "../ingest/missing_forms/read.ts";
import type { IncidentDeps, Scoped } from "./deps.ts";
import { type OutboxCause, outboxesInTrouble, type OutboxTrouble } from "./outbox_trouble.ts";
import { type Cause, isIncident, oldest, stuckJobs, type Trouble } from "./trouble.ts";
import { holds } from "../accounts/model/reach.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { isUnexpired } from "../../lib/runtime/cache.ts";
import { type Losses, lossesIn } from "./losses.ts";
import type { Damage } from "../../lib/store/rows/jobs.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { readById, type TenantEndpoints, tenantEndpoints } from "./index/candidates.ts";
import { type Survey, survey } from "./index/survey.ts";
import { repairIfCostly } from "./index/repair.ts";
import { groupByCause, keyOfForm, SERVICE_DELAYS } from "./grouping.ts";
import { positionOf, sortedBy } from "./ranking.ts";
import { type Fault, faultOf, type Outages, outagesOf } from "./faults.ts";
import { parseId } from "../../lib/ids.ts";

export interface Incident {
  /** Names the incident within its scope, while it lasts. */
  key: string;
  fault: Fault;
  /**
   * Of the platform: `stuck` are dead letters, `unrouted` events that are not fanned out, and the others are of the
   * outbox in an application's database. `rejected` are the events that the API did not accept within the last hour,
   * and `refused` the requests that one source has refused since it last accepted one.
   * `damaged` are rows that cannot be read, and `lost` the deliveries that ended without an attempt within the last day.
   */
  cause:
    | Cause
    | "stuck"
    | "damaged"
    | "lost"
    | "unrouted"
    | "rejected"
    | "refused"
    | "missing_form"
    | OutboxCause;
  /** The newest trouble comes first. None for incidents of the platform. */
  endpoints: Trouble[];
  waiting: number;
  missed: number;
  given_up: number;
  /** When it began, Unix ms. */
  since: number | null;
  /** Of `stuck`: the jobs, and the code of their fault. */
  stuck?: { jobs: number; more: boolean; error: string | null };
  damaged?: { rows: number; more: boolean; first: Damage };
  /** `named` has the endpoints with losses, the latest first. */
  lost?: Losses & { named: EndpointRow[] };
  outbox?: OutboxTrouble;
  /** Accepted events have lacked a form. Its cause is `missing_form` only while no endpoint has an incident from that. */
  form?: MissingFormReport;
  /** `alike` of the `events` have the error of `latest`. */
  rejected?: { events: number; more: boolean; latest: Rejection; alike: number };
  /** `name` is the source's. The log of rejected events shows it too. */
  refused?: RefusalPeriod & { name: string };
  /** Of `refused`, for keys that may see sources. */
  source?: RefusingSource | undefined;
}

export const endpointsOf = ({ lost, endpoints }: Incident): EndpointRow[] =>
  lost?.named ?? endpoints.map(({ row }) => row);

/** Whether a limit has made `affectedEvents` a lower bound. */
export const isCutOff = ({ rejected, lost, stuck }: Incident): boolean =>
  (rejected ?? lost ?? stuck)?.more ?? false;

export interface Now extends Survey {
  /** In descending order of `positionOf`. */
  incidents: Incident[];
  outages: Outages;
  /** A warning is no incident, because the events still arrive. */
  warnedSources: TroubledSource[];
}

/** The deliveries that were missed, given up or lost. One that a filter lost is among those given up. */
export function failedIn({ found, incidents }: Now): number {
  const lost = incidents.find(({ cause }) => cause === "lost")?.lost;
  const others = (lost?.count ?? 0) - (lost?.byReason.get("filter_too_costly") ?? 0);
  return sum(found, "missed") + sum(found, "given_up") + others;
}

/** Events are fanned out within milliseconds. */
const UNROUTED_MS = MINUTE_MS;

/** One result for each backlog and place, so that all figures of a page agree. The caller has checked that the key reaches it. */
const known = new WeakMap<Backlog, Map<string, { now: Promise<Now>; until: number }>>();
/** A large backlog is counted seldom. The endpoints' health is read again after this time: a tenant's, and a wider place's. */
const TENANT_KEPT_MS = 2 * SECOND_MS, WIDE_KEPT_MS = 10 * SECOND_MS;

/** @param fresh reads the endpoints again, even if a recent result is at hand */
export async function nowOf(s: IncidentDeps, place: Scoped, fresh = false): Promise<Now> {
  const own = await tenantEndpoints(s.kv, place);
  const backlog = await s.backlog.read(own ?? undefined);
  const places = known.getOrInsertComputed(backlog, () => new Map());
  const name = scopeName(place.scope), kept = fresh ? undefined : places.get(name);
  if (kept !== undefined && (kept.until === Infinity || isUnexpired(kept.until, s.now(), WIDE_KEPT_MS))) {
    return await kept.now;
  }
  const entry = { now: look(s, place, backlog, own), until: Infinity };
  places.set(name, entry);
  try {
    const now = await entry.now;
    entry.until = s.now() + (place.scope.level === "tenant" ? TENANT_KEPT_MS : WIDE_KEPT_MS);
    if (!latest.has(s.kv)) latest.set(s.kv, makeLru(MAX_RECENT_PLACES));
    latest.get(s.kv)!.set(name, { incidents: now.incidents, at: s.now() });
    return now;
  } catch (error) {
    places.delete(name); // the next page looks again
    throw error;
  }
}

const latest = new WeakMap<Kv, Lru<string, { incidents: Incident[]; at: number }>>();
const RECENT_MS = 15 * SECOND_MS, MAX_RECENT_PLACES = 50;

/** The incidents for the count in the navigation, which is not worth the reads on every page. */
export async function recentNowOf(s: IncidentDeps, place: Scoped): Promise<Pick<Now, "incidents">> {
  const kept = latest.get(s.kv)?.get(scopeName(place.scope));
  return kept !== undefined && Math.abs(s.now() - kept.at) < RECENT_MS ? kept : await nowOf(s, place);
}

export const readsSources = (key: KeyRow): boolean => key.level === "platform" && holds(key, "webhooks:read");

/** The incidents that a key may see. Dead letters and outboxes need `platform:read`, as in the API. */
export function incidentsFor(key: KeyRow, { incidents }: Pick<Now, "incidents">): Incident[] {
  const seesSources = readsSources(key);
  return incidents.filter(({ cause, stuck, damaged, outbox, rejected, refused }) =>
    rejected || refused || cause === "missing_form"
      ? seesRejections(key) || refused && seesSources
      : holds(key, "platform:read") || !stuck && !damaged && !outbox
  ).map((one) => one.source && !seesSources ? { ...one, source: undefined } : one);
}

async function look(s: IncidentDeps, place: Scoped, backlog: Backlog, own: TenantEndpoints): Promise<Now> {
  const ours = place.scope.level === "platform" ? await stuckJobs(s.kv) : null;
  const troubles = await survey(s, place, { counted: backlog, own, stuck: ours?.of });
  repairIfCostly(s, troubles);
  const incidents = Array.from(
    groupByCause(troubles.found.filter(isIncident)),
    ([key, endpoints]): Incident => ({
      key,
      fault: faultOf(endpoints[0]!),
      cause: endpoints[0]!.cause,
      endpoints,
      waiting: sum(endpoints, "waiting"),
      missed: sum(endpoints, "missed"),
      given_up: sum(endpoints, "given_up"),
      since: endpoints.at(-1)!.since,
    }),
  );
  const add = (one: Pick<Incident, "cause" | "since"> & Partial<Incident>): void =>
    void incidents.push({
      key: one.cause,
      fault: "service",
      endpoints: [],
      waiting: 0,
      missed: 0,
      given_up: 0,
      ...one,
    });
  const more = ours?.more ?? false;
  if (ours !== null && ours.damaged.length > 0) {
    const damaged = { rows: ours.damaged.length, more, first: ours.damaged[0]!.damage! };
    const since = oldest(ours.damaged.map(({ created_at }) => created_at));
    add({ cause: "damaged", since, damaged });
  }
  const losses = await lossesIn(s.kv, place.scope, s.now());
  if (losses.count > 0) {
    const rows = await readById(s.kv, [...losses.endpoints], endpointKeys.endpoint);
    const named = Array.from(rows.values(), ({ value }) => value);
    // The other reasons lie with an endpoint: it accepted nothing for the whole retention period, or has a costly filter.
    const fault = losses.byReason.has("event_missing") ? "service" : "receiver";
    add({ cause: "lost", fault, since: losses.since, lost: { ...losses, named } });
  }
  if (ours !== null && ours.jobs > 0) {
    const stuck = { jobs: ours.jobs, more, error: ours.error };
    add({ cause: "stuck", waiting: ours.events, since: ours.since, stuck });
  }
  const { events, oldest_at } = backlog.unrouted;
  if (ours !== null && oldest_at !== null && oldest_at < backlog.at - UNROUTED_MS) {
    const delays = incidents.find(({ key }) => key === SERVICE_DELAYS);
    if (delays === undefined) add({ cause: "unrouted", waiting: events, since: oldest_at });
    else delays.waiting += events;
  }
  const refusing = await s.sourceActivity.refusing(place.scope);
  for (const source of refusing.sources) {
    const { id, name, period } = source, refused = { ...period, name };
    add({ key: `refused ${id}`, cause: "refused", fault: "sender", since: period.first_at, refused, source });
  }
  const { entries: logged, isPartial } = await rejectionsIn(s, place.scope, s.now() - HOUR_MS);
  const entries = logged.filter(({ key_id }) => parseId("source", key_id) === null), count = countOf(entries);
  // An application sees its own error, so a single one is no incident.
  if (count > 1) {
    const latest = entries[0]!;
    add({
      cause: "rejected",
      fault: "sender",
      since: entries.at(-1)!.first_at,
      rejected: { events: count, more: isPartial, latest, alike: repeatsOf(latest, entries).count },
    });
  }
  for (const form of await missingFormsIn(s, place.scope)) {
    const key = keyOfForm(form), failing = incidents.find((one) => one.key === key);
    if (failing !== undefined) failing.form = form;
    else add({ key, cause: "missing_form", fault: "sender", since: form.first_at, form });
  }
  for (const outbox of ours === null ? [] : await outboxesInTrouble(s)) {
    const { cause, row, events: waiting } = outbox, isStopped = cause === "outbox_stopped";
    const since = isStopped ? row.oldest_at : oldest(row.refused.events.map(({ since }) => since));
    add({
      key: `${cause} ${row.name}`,
      fault: isStopped ? "service" : "sender",
      cause,
      waiting,
      since,
      outbox,
    });
  }
  return {
    ...troubles,
    complete: troubles.complete && refusing.isComplete && !(losses.more && losses.count > 0),
    incidents: sortedBy(incidents, positionOf),
    warnedSources: refusing.warned,
    outages: outagesOf(troubles.surveyed, s.now()),
  };
}

const sum = (endpoints: readonly Trouble[], what: "waiting" | "missed" | "given_up"): number =>
  endpoints.reduce((total, one) => total + one[what], 0);
