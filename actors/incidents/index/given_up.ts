/** Counts the events that ran out of attempts within the last day, and that nobody has resent since. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import { BULK_READS, getAll, setRow } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { type GivenUpRow, troubleKeys } from "../../../lib/store/rows/troubles.ts";
import {
  type AttemptSourceDeps,
  candidateAttempts,
} from "../../delivery/history/failures/failed_attempts.ts";
import { recentHours } from "../../delivery/stats/charts/recent_hours.ts";
import { ALL_ENDPOINTS, MAX_NAMED, overflowOf } from "../../delivery/stats/stats.ts";
import type { SurveyDeps } from "../deps.ts";
import { hasFailed } from "../trouble.ts";
import { lookUpEach, readById, type TenantEndpoints } from "./candidates.ts";

export interface GivenUp {
  events: Map<EndpointId, number>;
  /** False: a count is an estimate, or some are missing, because an hour's row names only 100 endpoints. */
  complete: boolean;
  /** They store what had to be looked up. */
  repairs: Unit[];
}

export async function givenUpIn(
  d: Omit<SurveyDeps, "backlog">,
  scope: Scope,
  own: TenantEndpoints,
): Promise<GivenUp> {
  const events = new Map<EndpointId, number>(), lastHours = new Map<EndpointId, number>();
  let unnamed = 0;
  async function add(subject: string): Promise<void> {
    for (const { hour, dead, given_up = {} } of await recentHours(d, subject, d.now())) {
      unnamed += dead;
      for (const [id, count] of Object.entries(given_up) as [EndpointId, number][]) {
        events.set(id, (events.get(id) ?? 0) + count);
        lastHours.set(id, Math.max(hour, lastHours.get(id) ?? 0));
        unnamed -= count;
      }
    }
  }
  const subject = scope.level === "partner" ? scope.partner : ALL_ENDPOINTS;
  await Promise.all((own ?? [subject]).map(add));
  const mayOverflow = own === null && events.size >= MAX_NAMED;
  if (mayOverflow && unnamed > 0) await add(overflowOf(subject));
  const { complete, repairs } = await subtractResent(d, events, lastHours);
  return { events, complete: complete && (!mayOverflow || unnamed <= 0), repairs };
}

/** Every resend writes the endpoint's `replays` row, so a result holds while that row and the events stay the same. */
async function subtractResent(
  d: Omit<SurveyDeps, "backlog">,
  counts: Map<EndpointId, number>,
  lastHours: ReadonlyMap<EndpointId, number>,
): Promise<Omit<GivenUp, "events">> {
  let complete = true;
  const resent = await readById(d.kv, [...counts.keys()], recoveryKeys.replays);
  const stored = await readById(d.kv, [...resent.keys()], troubleKeys.givenUp), repairs: Unit[] = [];
  await lookUpEach([...resent], async ([id, { versionstamp: replays }]) => {
    const events = counts.get(id)!, hour = lastHours.get(id)!;
    let row = stored.get(id)?.value;
    if (row?.events !== events || row.hour !== hour || row.replays !== replays) {
      row = { events, hour, replays, ...await notSince(d, id, events) };
      repairs.push({ checks: [], writes: [setRow(troubleKeys.givenUp(id), row)] });
    }
    if (row.estimated) complete = false;
    if (row.left === 0) counts.delete(id);
    else counts.set(id, row.left);
  });
  return { complete, repairs };
}

/** Attempts of an endpoint that are looked through for those that were the last of their delivery. */
const MAX_ATTEMPTS_READ = 1_000;

/** Of the events that were given up, those that nobody has sent again since. Where none is found, nobody knows better. */
async function notSince(
  d: AttemptSourceDeps,
  endpoint: EndpointId,
  events: number,
): Promise<Pick<GivenUpRow, "left" | "estimated">> {
  const dead = new Set<EventKey>();
  let read = 0, endings = 0;
  for await (
    const value of candidateAttempts(d, endpoint, ["dead"], { reverse: true })
  ) {
    if (value.status === "dead" && hasFailed(value)) {
      dead.add(value.event);
      endings++;
    }
    if (endings === events || ++read === MAX_ATTEMPTS_READ) break;
  }
  const states = await getAll(
    d.kv,
    [...dead].map((event) => attemptKeys.deliveryState(endpoint, event)),
    BULK_READS,
  );
  const again = states.filter(({ value }) => value?.status !== "dead" || value.first > value.attempt).length;
  // An event whose resend also failed was counted each time.
  const left = again > 0 && again === dead.size ? 0 : events - again - (endings - dead.size);
  return { left, ...read === MAX_ATTEMPTS_READ && { estimated: true } };
}
