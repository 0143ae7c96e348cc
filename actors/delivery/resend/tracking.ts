/**
 * A tracked resend: its events are listed under an id of its own, so that a caller can poll for its result, whatever
 * its size and whichever resends follow it.
 *
 *   ["replay_run", "whk_1", "rsd_A.0"]   { events: [{ key: "01K6…E", first: 3 }, …], … }
 */
import { notFound } from "../../../lib/errors.ts";
import type { EndpointId, Id, Ids } from "../../../lib/ids.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { REPLAY_RUN_KEPT_MS } from "../../../lib/store/ends.ts";
import { within } from "../../../lib/store/key.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { consoleKeys, type ReplayRunRow } from "../../../lib/store/rows/console.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { progressOfRun, type ResendProgress } from "./progress.ts";
import type { Found } from "./selection.ts";

/** So many fit a value, and their states are read without blocking the event loop (L1). */
const EVENTS_PER_ROW = 500;

export async function trackResend(
  d: CommitDeps & { ids: Ids },
  endpoint: EndpointId,
  found: Found,
  recovery: Id<"recovery"> | null,
): Promise<Id<"resend">> {
  const id = d.ids.next("resend"), created_at = d.now();
  const all = found.events.map(({ key, first }) => ({ key, first })).sort((a, b) => a.key < b.key ? -1 : 1);
  await Promise.all(Array.from({ length: Math.ceil(all.length / EVENTS_PER_ROW) || 1 }, (_, i) => {
    const row = { endpoint, events: all.splice(0, EVENTS_PER_ROW), created_at, ...recovery && { recovery } };
    const write = setRow(consoleKeys.replayRun(endpoint, `${id}.${i}`), row, {
      expireIn: REPLAY_RUN_KEPT_MS,
    });
    return d.committer.commit({ checks: [], writes: [write] });
  }));
  return id;
}

/** @throws ApiError 404 */
export async function readTracked(kv: Kv, endpoint: EndpointId, id: Id<"resend">): Promise<ResendProgress> {
  const runs = consoleKeys.replayRunsOf(endpoint),
    range = { start: within(runs, `${id}.`), end: within(runs, `${id}/`) };
  const rows = await Array.fromAsync(kv.list<ReplayRunRow>(range), ({ value }) => value);
  if (rows[0] === undefined) throw notFound("resend");
  const recovery = rows[0].recovery &&
    (await kv.get(recoveryKeys.recovery(endpoint, rows[0].recovery))).value;
  const parts: ResendProgress[] = [];
  for (const row of rows) parts.push(await progressOfRun(row, recovery ?? undefined, kv));
  return parts.reduce((sum, part) => ({
    ...sum.state === "done" || part.state === "stopped" ? part : sum,
    count: sum.count! + part.count!,
    delivered: sum.delivered + part.delivered,
    failed: sum.failed + part.failed,
    gone: sum.gone + part.gone,
  }));
}
