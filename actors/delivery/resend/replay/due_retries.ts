/** Finds the retries that may be in flight. A new run of such a delivery would send its event twice. */
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { readAttempts } from "../../attempts/attempt_store.ts";
import type { Queued, ReplayDeps } from "./replay.ts";

/** A retry that is due so soon may begin before a new run is committed. */
const SOON_MS = SECOND_MS;

export async function dueRetries(
  endpoint: EndpointId,
  deliveries: readonly Queued[],
  d: Pick<ReplayDeps, "kv" | "now">,
): Promise<ReadonlySet<EventKey>> {
  const ids = deliveries.flatMap(({ state: { row } }) => row?.status === "failed" ? row.ids.slice(-1) : []);
  const attempts = await readAttempts(d.kv, endpoint, ids), soon = d.now() + SOON_MS;
  return new Set(
    attempts.flatMap((row) => row && (row.next_attempt_at ?? Infinity) <= soon ? row.event : []),
  );
}
