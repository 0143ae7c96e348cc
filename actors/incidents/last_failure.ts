/** An endpoint's newest failed attempt, and whether it shows an event that fails while others succeed. */
import { newestAttempts } from "../delivery/attempts/attempt_store.ts";
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import { hasFailed } from "./trouble.ts";

export interface LastFailure {
  /** Null: none among the newest attempts. */
  last: AttemptRow | null;
  /** Its event still waits, and has failed both before and after a success of another event. */
  repeats: boolean;
}

/** How far back a last failure may lie behind successes. */
const MAX_ATTEMPTS_READ = 50;

export const NO_FAILURE: LastFailure = { last: null, repeats: false };

export async function lastFailure(kv: Kv, endpoint: EndpointId): Promise<LastFailure> {
  const ended = new Set<EventKey>();
  let last: AttemptRow | null = null, read = 0;
  for await (const { value } of newestAttempts(kv, endpoint)) {
    if (last !== null) {
      if (value.event === last.event) break;
      if (value.status === "succeeded") return { last, repeats: true };
    } else if (hasFailed(value)) {
      last = value;
      if (value.status !== "failed" || value.attempt === value.first_attempt || ended.has(value.event)) break;
    } else ended.add(value.event);
    if (++read === MAX_ATTEMPTS_READ) break;
  }
  return { last, repeats: false };
}
