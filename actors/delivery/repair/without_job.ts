/**
 * Finds the suspects that no row holds. A scan is no snapshot: a job that moves to an earlier key meanwhile is missed.
 * So a suspect counts as dropped only if several scans, with pauses between them, all miss it, and its own rows stay
 * unchanged throughout. On a healthy store the first scan ends as soon as it has seen every suspect.
 */
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import { holderFamilies } from "../history/open_deliveries.ts";
import { isItemOf } from "../order/holders.ts";
import type { Pace } from "./pace.ts";
import { findSuspects, isUnchanged, nameOf, type Suspect } from "./suspects.ts";

/** The pause before each scan. They differ, so that they cannot keep step with a job that moves at a fixed interval. */
const PAUSES_MS = [0, 170, 430];
const PAGE = 200;

/** @param pending is called for each suspect that has a job or has moved on, and still has no final result */
export async function withoutJob(
  d: PendingDeps,
  suspects: readonly Suspect[],
  pace: Pace,
  pending: (suspect: Suspect) => void,
): Promise<readonly Suspect[]> {
  for (const pauseMs of PAUSES_MS) {
    if (suspects.length === 0) break;
    if (pauseMs > 0) await pace.run.sleep(pauseMs);
    const unheld = await scan(d, suspects, pace, pending), all = [...unheld.values()];
    const unchanged: Suspect[] = [];
    for (let i = 0; i < all.length; i += PAGE) {
      for (const now of await findSuspects(d.kv, all.slice(i, i + PAGE))) {
        if (isUnchanged(unheld.get(nameOf(now.target.row.id, now.key))!, now)) unchanged.push(now);
        else pending(now);
      }
      await pace.step(PAGE);
    }
    suspects = unchanged;
  }
  return suspects;
}

async function scan(
  d: PendingDeps,
  suspects: readonly Suspect[],
  pace: Pace,
  held: (suspect: Suspect) => void,
): Promise<Map<string, Suspect>> {
  const unheld = new Map(suspects.map((suspect) => [nameOf(suspect.target.row.id, suspect.key), suspect]));
  const unrouted = Map.groupBy(suspects.filter(mayAwaitFanOut), ({ key }) => key);
  const targets = new Map(suspects.map(({ target }) => [target.row.id, target]));
  const clear = (suspect: Suspect): void => {
    if (unheld.delete(nameOf(suspect.target.row.id, suspect.key))) held(suspect);
  };
  for (const family of holderFamilies(d, [...targets.values()], PAGE)) {
    for await (const job of family) {
      if (job?.kind === "fanout") job.events.forEach((event) => unrouted.get(event)?.forEach(clear));
      if (job?.kind === "deliver") {
        for (const item of job.items) {
          const suspect = unheld.get(nameOf(job.endpoint, item.event));
          if (suspect !== undefined && continues(item, suspect)) clear(suspect);
        }
      }
      await pace.step(1);
      if (unheld.size === 0) return unheld;
    }
    await pace.step(1);
  }
  return unheld;
}

const mayAwaitFanOut = ({ state, position }: Suspect): boolean =>
  position === "unseen" || position === "unordered" && state.row === null;

/** False for a stale copy, which the pipeline will discard. */
function continues(item: DeliverItem, { state: { row }, position }: Suspect): boolean {
  if (typeof position === "object") return isItemOf(position)(item);
  return row === null || item.attempt > row.attempt && item.first >= row.first;
}
