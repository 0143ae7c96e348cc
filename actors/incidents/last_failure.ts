/** The failed attempt that explains an endpoint's trouble. */
import type { EndpointId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { attemptKeys, type AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { IncidentRow } from "../../lib/store/rows/incidents.ts";
import { attemptOf, newestAttempts } from "../delivery/attempts/attempt_store.ts";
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
  if (event !== undefined) {
    const id = (await kv.get(attemptKeys.deliveryState(endpoint, event))).value?.ids.at(-1);
    const attempt = id === undefined ? null : await attemptOf(kv, endpoint, id);
    return attempt !== null && hasFailed(attempt) ? attempt : null;
  }
  let read = 0;
  for await (const { value } of newestAttempts(kv, endpoint)) {
    if (hasFailed(value)) return value;
    if (++read === MAX_ATTEMPTS_READ) break;
  }
  return null;
}
