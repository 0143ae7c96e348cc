/** Finds the endpoints that subscribe to an event type. No index has them, so their rows are read. */
import { subscribesTo } from "../../lib/events/match.ts";
import type { EndpointId } from "../../lib/ids.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { getValues, type Kv } from "../../lib/store/kv.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";

const MAX_FOUND = 50;
/** A row can name a thousand types, so few are read between two turns of the event loop (L1). */
const ENDPOINTS_PER_READ = 100;

/** The first subscribers among `candidates`, disabled ones too. `complete`: there is no other. */
export async function findSubscribers(
  { kv, timers }: { kv: Kv; timers: Timers },
  candidates: readonly { id: EndpointId }[],
  type: string,
): Promise<{ ids: EndpointId[]; complete: boolean }> {
  const ids: EndpointId[] = [];
  for (let at = 0; at < candidates.length; at += ENDPOINTS_PER_READ) {
    if (at > 0) await pause(0, timers);
    const keys = candidates.slice(at, at + ENDPOINTS_PER_READ).map(({ id }) => endpointKeys.endpoint(id));
    for (const row of await getValues(kv, keys)) {
      if (row === null || row.deleted_at !== null || !subscribesTo(row.events, type)) continue;
      if (ids.length === MAX_FOUND) return { ids, complete: false };
      ids.push(row.id);
    }
  }
  return { ids, complete: true };
}
