/**
 * Paces an endpoint whose `max_per_second` is below 1, through one row that holds when its last request started.
 * So the rate holds across instances and restarts, and an instance that is alone with the work gets all of it.
 */
import type { EndpointId } from "../../../../lib/ids.ts";
import type { CommitDeps } from "../../../../lib/store/commit/committer.ts";
import { setRow } from "../../../../lib/store/kv.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";

/** `nextMs`: in how many ms the next slot is free. */
export interface Slot {
  taken: boolean;
  nextMs: number;
}

/** Takes the slot for one request, if the last one started at least `gapMs` ago. Rejects for a fault of the store. */
export async function takeSlot(endpoint: EndpointId, gapMs: number, d: CommitDeps): Promise<Slot> {
  const { key, value: last, versionstamp } = await d.kv.get(endpointKeys.lastRequest(endpoint));
  const now = d.now(), sinceMs = now - (last ?? -Infinity);
  // A start far in the future means that the clock went back. The gap then begins now.
  const wentBack = sinceMs < -gapMs;
  if (sinceMs < gapMs && !wentBack) return { taken: false, nextMs: Math.ceil(gapMs - sinceMs) };
  const { ok } = await d.committer.commit({ checks: [{ key, versionstamp }], writes: [setRow(key, now)] });
  return { taken: ok && !wentBack, nextMs: Math.ceil(gapMs) };
}
