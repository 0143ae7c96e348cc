/** The failed attempt that explains an endpoint's trouble. */
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { IncidentRow } from "../../lib/store/rows/incidents.ts";
import { attemptsIn, readAttempts } from "../delivery/attempts/attempt_store.ts";
import { readState } from "../delivery/attempts/delivery_state.ts";
import { hasFailed } from "./trouble.ts";

/** How far back a last failure may lie behind other attempts. */
const MAX_ATTEMPTS_READ = 50;

/** @param incident of a degraded endpoint, whose failures may lie behind any number of successes */
export async function lastFailure(
  kv: Kv,
  endpoint: EndpointId,
  incident: IncidentRow | null = null,
): Promise<AttemptRow | null> {
  const event = (incident?.types[0] ?? incident?.share)?.event;
  if (event !== undefined) return await failureOfEvent(kv, endpoint, event);
  let read = 0;
  for await (const value of attemptsIn(kv, endpoint, { reverse: true })) {
    if (hasFailed(value)) return value;
    if (++read === MAX_ATTEMPTS_READ) break;
  }
  return null;
}

/** The latest failed attempt of one delivery. */
export async function failureOfEvent(
  kv: Kv,
  endpoint: EndpointId,
  event: EventKey,
): Promise<AttemptRow | null> {
  const { row: state } = await readState(kv, endpoint, event);
  const attempts = await readAttempts(kv, endpoint, state?.ids.slice(-2) ?? []);
  return attempts.findLast((one) => one !== null && hasFailed(one)) ?? null;
}
