/**
 * Joins the index of troubled endpoints with their current rows and the count of the backlog. Every list and total of
 * troubled endpoints comes from such a survey. It has no limit, and no endpoint costs a read of its own unless its entry
 * is outdated. It writes nothing: what the index lacks is returned as `repairs`.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import { BULK_READS, BULK_ROWS, type KvEntry, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { isCurrentEntry, type TroubleEntry } from "../../../lib/store/rows/troubles.ts";
import { endpointStatus } from "../../delivery/endpoints/status.ts";
import { withPolicy } from "../../delivery/model/endpoint_policy.ts";
import { type Backlog, NOTHING } from "../../delivery/stats/backlog.ts";
import { blockersOf, currentDelay } from "../delays/current_delay.ts";
import type { Scoped, SurveyDeps } from "../deps.ts";
import { causeOf, sinceOf, type Surveyed, type Trouble } from "../trouble.ts";
import { backlogMs, limitedBy, withCurrentRun } from "../waiting.ts";
import {
  belongsInIndex,
  type Candidate,
  lookUpEach,
  lookUpEntry,
  readCandidates,
  readEntries,
  type TenantEndpoints,
} from "./candidates.ts";
import { type GivenUp, givenUpIn } from "./given_up.ts";

export interface Survey {
  /** Every endpoint that may be in trouble, the newest trouble first. The others are new, healthy or paused. */
  surveyed: Surveyed[];
  /** Those whose events are in backoff, wait too long, were missed or were given up. */
  found: Trouble[];
  /** Events on their way to any endpoint of the scope, also to those that need nobody. */
  waiting: number;
  /** Of those, the ones that have had an attempt and will get another. */
  retrying: number;
  /** False: the count of the events that were given up is not exact. See `GivenUp`. */
  complete: boolean;
  /** The count behind the figures. */
  counted: Backlog;
  /** The commits that bring the index up to date. */
  repairs: Unit[];
}

export interface SurveySources {
  counted: Backlog;
  own: TenantEndpoints;
  /** The events of dead letters, which are an incident of their own. */
  stuck?: ReadonlyMap<EndpointId, number> | undefined;
}

const ENDPOINTS_PER_STEP = BULK_READS * MAX_GET_MANY_KEYS;

export async function survey(d: SurveyDeps, { scope }: Scoped, sources: SurveySources): Promise<Survey> {
  const { counted, own } = sources;
  // Entries are read before the rows that they describe, so a repair's check fails after any later failure.
  const [entries, givenUp] = await Promise.all([
    readEntries(d.kv, own),
    givenUpIn(d, scope, own),
  ]);
  const ids = own ??
    [...new Set([...entries.keys(), ...counted.endpoints.keys(), ...givenUp.events.keys()])];
  const surveyed: Surveyed[] = [];
  for (let i = 0; i < ids.length; i += ENDPOINTS_PER_STEP) {
    const candidates = await readCandidates(d.kv, scope, ids.slice(i, i + ENDPOINTS_PER_STEP));
    surveyed.push(...candidates.map((one) => assess(d, one, sources, givenUp)));
  }
  surveyed.sort((a, b) => b.since - a.since || (a.row.id < b.row.id ? 1 : -1));
  const indexed = surveyed.filter(({ row, health, cause }) =>
    cause !== null || belongsInIndex(row, health, d.now())
  );
  const repairs = [
    ...givenUp.repairs,
    ...await explain(d, indexed, entries),
    ...scope.level === "platform" ? removals(entries, indexed) : [],
  ];
  const resending = await beingResent(d, surveyed);
  let waiting = 0, retrying = 0;
  for (const one of surveyed) {
    waiting += one.waiting + (resending.has(one) ? one.missed : 0);
    if (one.row.enabled) retrying += one.retrying ?? 0;
  }
  const found = surveyed.filter((one): one is Trouble => one.cause !== null && !resending.has(one));
  return { surveyed, found, waiting, retrying, complete: givenUp.complete, counted, repairs };
}

function assess(
  d: SurveyDeps,
  candidate: Candidate,
  { counted, stuck }: SurveySources,
  givenUp: GivenUp,
): Surveyed {
  const { tenant, health, suspended, catchUp } = candidate, row = withPolicy(candidate.row, tenant?.policy);
  const backlog = withCurrentRun(counted.endpoints.get(row.id) ?? NOTHING, catchUp);
  backlog.waiting = Math.max(0, backlog.waiting - (stuck?.get(row.id) ?? 0));
  const delay = currentDelay(d, counted, row, health);
  const one = {
    ...backlog,
    ...endpointStatus(
      { row, health, suspended, catchUp, codeFails: backlog.for_code !== undefined },
      d.now(),
    ),
    row,
    tenant: tenant && { id: tenant.id, name: tenant.name, external_id: tenant.external_id },
    health,
    suspended,
    given_up: givenUp.events.get(row.id) ?? 0,
    stopped: counted.lines.get(row.id)?.stopped ?? 0,
    etaMs: backlogMs(d, backlog, row, health),
    bottleneck: limitedBy(d, backlog, row),
    delay: stuck !== undefined && delay?.late?.kind === "dead_lettered" ? null : delay,
    blockers: blockersOf(counted, row),
    countedAt: counted.at,
  };
  const retryingSince = counted.waits?.get(row.id)?.retrying?.oldest[0];
  const cause = causeOf(one, d.guard.ownFaults.of([row.id]).length > 0, retryingSince);
  const degraded = cause === "degraded" ? candidate.degraded : null;
  return Object.assign(one, { cause, degraded, since: sinceOf(one), last: null });
}

/** Sets each endpoint's `last`. @returns the commits of the entries that were missing or outdated */
async function explain(
  { kv }: SurveyDeps,
  endpoints: readonly Surveyed[],
  entries: ReadonlyMap<EndpointId, KvEntry<TroubleEntry>>,
): Promise<Unit[]> {
  const repairs: Unit[] = [], outdated: Surveyed[] = [];
  for (const one of endpoints) {
    const entry = entries.get(one.row.id)?.value;
    if (isCurrentEntry(entry, one.health)) one.last = entry!.failure;
    else outdated.push(one);
  }
  await lookUpEach(outdated, async (one) => {
    const { entry, repair } = await lookUpEntry(kv, one.row.id, one.health, entries.get(one.row.id));
    one.last = entry.failure;
    repairs.push(repair);
  });
  return repairs;
}

function removals(
  entries: ReadonlyMap<EndpointId, KvEntry<TroubleEntry>>,
  indexed: readonly Surveyed[],
): Unit[] {
  const kept = new Set(indexed.map(({ row }) => row.id));
  return [...entries].filter(([id]) => !kept.has(id)).map(([, { key, versionstamp }]) => ({
    checks: [{ key, versionstamp }],
    writes: [{ op: "delete", key }],
  }));
}

/** The endpoints whose failed events a recovery is sending. They need nobody. */
async function beingResent({ kv }: SurveyDeps, endpoints: readonly Surveyed[]): Promise<Set<Surveyed>> {
  const failed = endpoints.filter(({ cause }) => cause === "missed" || cause === "given_up");
  if (failed.length === 0) return new Set();
  const rows = kv.list({ prefix: recoveryKeys.allRunning() }, { batchSize: BULK_ROWS });
  const running = new Set(await Array.fromAsync(rows, ({ key }) => key[1]));
  return new Set(failed.filter(({ row }) => running.has(row.id)));
}
