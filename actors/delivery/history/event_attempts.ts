/** Finds the attempts of known events by lookup, so that the cost does not grow with the endpoint's history. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { type Kv, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import type { Bounds } from "../../../lib/store/listing.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { readAttempts } from "../attempts/attempt_store.ts";
import { readStates } from "../attempts/delivery_state.ts";

/** The events' attempts at one endpoint whose ids are within the bounds, newest first. */
export async function* attemptsOfEvents(
  kv: Kv,
  endpoint: EndpointId,
  events: readonly EventKey[],
  { from = "", to }: Bounds,
): AsyncGenerator<AttemptRow> {
  const ids = (await readStates(kv, endpoint, events)).flatMap(({ row }) => row?.ids ?? [])
    .filter((id) => id >= from && (to === undefined || id < to)).sort().reverse();
  while (ids.length > 0) {
    const rows = await readAttempts(kv, endpoint, ids.splice(0, MAX_GET_MANY_KEYS));
    yield* rows.filter((row) => row !== null);
  }
}
