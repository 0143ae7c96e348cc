/**
 * What needs a person in a place, one incident for each cause, worst first: endpoints that fail in the same way at the same
 * host are one, and so are all that are disabled. Faults of the service itself are incidents of the platform.
 */
import { type Lru, makeLru } from "../../lib/lru.ts";
import { getValues, type Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { IncidentRow } from "../../lib/store/rows/incidents.ts";
import type { Rejection } from "../../lib/store/rows/rejections.ts";
import { scopeName } from "../../lib/store/rows/tenants.ts";
import { readIncidents } from "../delivery/degradation/read.ts";
import type { Backlog } from "../delivery/stats/backlog.ts";
import { firstCodeError } from "../delivery/transform/waiting_for_code.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { rejectionsIn, seesRejections } from "../ingest/rejections/read.ts";
import type { IncidentDeps, Scoped } from "./deps.ts";
import { lastFailure } from "./last_failure.ts";
import { type OutboxCause, outboxesInTrouble, type OutboxTrouble } from "./outbox_trouble.ts";
import { wordsOf } from "./response_text.ts";
import {
  type Cause,
  eventsOf,
  isIncident,
  needsPerson,
  oldest,
  stuckJobs,
  type TenantEndpoints,
  tenantEndpoints,
  type Trouble,
  troubleIn,
  type Troubles,
} from "./trouble.ts";
import { holds } from "../accounts/reach.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { isUnexpired } from "../../lib/runtime/cache.ts";
import { type Losses, lossesIn } from "./losses.ts";
import type { Damage } from "../../lib/store/rows/jobs.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";

/** An endpoint with its last attempt that failed, if that was looked up. */
export interface Failing extends Trouble {
  last: AttemptRow | null;
  degraded: IncidentRow | null;
}

export interface Incident {
  /**
   * Of the platform: `stuck` are dead letters, `unrouted` events that are not fanned out, and the others are of the
   * outbox in an application's database. `rejected` are the events that the API did not accept within the last hour.
   * `damaged` are rows that cannot be read, and `lost` the deliveries that ended without an attempt within the last day.
   */
  cause: Cause | "stuck" | "damaged" | "lost" | "unrouted" | "rejected" | OutboxCause;
  /** Worst first. None for incidents of the platform. */
  endpoints: Failing[];
  waiting: number;
  missed: number;
  given_up: number;
  /** When the oldest of these events occurred. */
  since: number | null;
  /** What the worst endpoint responded last. */
  said: string | null;
  /** Of `stuck`: the jobs, and the code of their fault. */
  stuck?: { jobs: number; more: boolean; error: string | null };
  damaged?: { rows: number; more: boolean; first: Damage };
  /** `named` has the endpoints with the latest losses. */
  lost?: Losses & { named: EndpointRow[] };
  outbox?: OutboxTrouble;
  rejected?: { events: number; latest: Rejection };
}

export const affectedEvents = (incident: Incident): number =>
  incident.rejected?.events ?? incident.lost?.count ?? eventsOf(incident);

export interface Now extends Troubles {
  incidents: Incident[];
  /** The count behind the figures. */
  counted: Backlog;
}

/** The deliveries that were missed, given up or lost. One that a filter lost is among those given up. */
export function failedIn({ found, incidents }: Now): number {
  const lost = incidents.find(({ cause }) => cause === "lost")?.lost;
  const others = (lost?.count ?? 0) - (lost?.byReason.get("filter_too_costly") ?? 0);
  return sum(found, "missed") + sum(found, "given_up") + others;
}

/** How many endpoints' last failures are looked up. The others that fail are one incident. */
const MAX_EXPLAINED = 60;
/** Events are fanned out within milliseconds. */
const UNROUTED_MS = MINUTE_MS;

/** One result for each backlog and place, so that all figures of a page agree. The caller has checked that the key reaches it. */
const known = new WeakMap<Backlog, Map<string, { now: Promise<Now>; until: number }>>();
/** A large backlog is counted seldom. The endpoints' health is read again after this time: a tenant's, and a wider place's. */
const TENANT_KEPT_MS = 2 * SECOND_MS, WIDE_KEPT_MS = 10 * SECOND_MS;

export async function nowOf(s: IncidentDeps, place: Scoped): Promise<Now> {
  const own = await tenantEndpoints(s.kv, place);
  const backlog = await s.backlog.read(own === null ? undefined : [...own]);
  let places = known.get(backlog);
  if (places === undefined) known.set(backlog, places = new Map());
  const name = scopeName(place.scope), kept = places.get(name);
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

/** The incidents that a key may see. Dead letters and outboxes need `platform:read`, as in the API. */
export const incidentsFor = (key: KeyRow, { incidents }: Pick<Now, "incidents">): Incident[] =>
  incidents.filter(({ stuck, damaged, outbox, rejected }) =>
    rejected ? seesRejections(key) : holds(key, "platform:read") || !stuck && !damaged && !outbox
  );

async function look(s: IncidentDeps, place: Scoped, backlog: Backlog, own: TenantEndpoints): Promise<Now> {
  const ours = place.scope.level === "platform" ? await stuckJobs(s.kv) : null;
  const troubles = await troubleIn(s, place, backlog, ours?.of ?? new Map(), own);
  const found = troubles.found.filter(isIncident),
    degraded = await readIncidents(s.kv, found.map(({ row }) => row));
  const failing = await Promise.all(found.map(async (one, i): Promise<Failing> => {
    const incident = one.cause === "degraded" ? degraded.get(one.row.id) ?? null : null;
    return {
      ...one,
      degraded: incident,
      last: i < MAX_EXPLAINED ? await lastFailure(s.kv, one.row.id, incident) : null,
    };
  }));
  const incidents: Incident[] = await Promise.all(
    Array.from(Map.groupBy(failing, causeKey).values(), async (endpoints) => ({
      cause: endpoints[0]!.cause,
      endpoints,
      waiting: sum(endpoints, "waiting"),
      missed: sum(endpoints, "missed"),
      given_up: sum(endpoints, "given_up"),
      since: oldest(
        endpoints.flatMap((one) =>
          one.degraded ? [one.degraded.since] : [
            one.oldest_waiting_at,
            one.missed_since,
            one.cause === "failing" ? one.health!.failing_since : null,
          ]
        ),
      ),
      said: await said(s, endpoints[0]!),
    })),
  );
  const nothing = { endpoints: [], waiting: 0, missed: 0, given_up: 0, said: null };
  const more = ours?.more ?? false;
  if (ours !== null && ours.damaged.length > 0) {
    const damaged = { rows: ours.damaged.length, more, first: ours.damaged[0]!.damage! };
    const since = oldest(ours.damaged.map(({ created_at }) => created_at));
    incidents.push({ ...nothing, cause: "damaged", since, damaged });
  }
  const losses = await lossesIn(s.kv, place.scope, s.now());
  if (losses.count > 0) {
    const keys = [...losses.endpoints].slice(0, MAX_EXPLAINED).map(endpointKeys.endpoint);
    const named = (await getValues(s.kv, keys)).filter((row) => row !== null);
    incidents.push({ ...nothing, cause: "lost", since: losses.since, lost: { ...losses, named } });
  }
  if (ours !== null && ours.jobs > 0) {
    const stuck = { jobs: ours.jobs, more, error: ours.error };
    incidents.push({ ...nothing, cause: "stuck", waiting: ours.events, since: ours.since, stuck });
  }
  const { events, oldest_at } = backlog.unrouted;
  if (ours !== null && oldest_at !== null && oldest_at < backlog.at - UNROUTED_MS) {
    incidents.push({ ...nothing, cause: "unrouted", waiting: events, since: oldest_at });
  }
  const { count, entries } = await rejectionsIn(s, place.scope, s.now() - HOUR_MS);
  if (count > 1) {
    incidents.push({
      ...nothing,
      cause: "rejected",
      since: entries.at(-1)!.first_at,
      rejected: { events: count, latest: entries[0]! },
    });
  }
  incidents.sort((a, b) =>
    Number(isDataLoss(b)) - Number(isDataLoss(a)) || Number(needsPerson(b)) - Number(needsPerson(a)) ||
    affectedEvents(b) - affectedEvents(a)
  );
  if (ours !== null) {
    // First, for what waits there waits for all endpoints.
    incidents.unshift(
      ...(await outboxesInTrouble(s)).map((outbox): Incident => ({
        ...nothing,
        cause: outbox.cause,
        waiting: outbox.events,
        since: outbox.cause === "outbox_stopped"
          ? outbox.row.oldest_at
          : oldest(outbox.row.refused.events.map(({ since }) => since)),
        outbox,
      })),
    );
  }
  return {
    ...troubles,
    incidents,
    counted: backlog,
  };
}

/** These come before failing receivers, of which a large installation always has more than a page shows. */
const isDataLoss = ({ cause }: Incident): boolean => cause === "damaged" || cause === "lost";

const sum = (endpoints: readonly Trouble[], what: "waiting" | "missed" | "given_up"): number =>
  endpoints.reduce((total, one) => total + one[what], 0);

/** Endpoints with the same text are one incident. */
function causeKey({ cause, row, last }: Failing): string {
  if (cause === "off" || cause === "paused" || cause === "held" || !needsPerson({ cause })) return cause;
  if (cause !== "failing") return row.id;
  return last === null
    ? cause
    : [cause, new URL(row.url).host, last.http_status, last.error, last.cause].join(" ");
}

/** What an endpoint that fails responded last, or how its code failed. */
async function said(s: IncidentDeps, { cause, row, last }: Failing): Promise<string | null> {
  if (cause === "code") return await firstCodeError(s.kv, row);
  if (last === null || cause !== "failing" && cause !== "degraded" && cause !== "backoff") return null;
  const exchange = await (cause === "failing" ? s.exchanges.latest(row.id) : s.exchanges.of(row.id, last));
  const words = wordsOf(exchange?.answer?.body ?? "");
  return words === "" ? null : words;
}
