/**
 * The events that a selection may take, from the cheapest source that has them all. `search.ts` judges each.
 *
 *   named events          their keys
 *   pending events        the endpoint's job rows
 *   other undelivered     the failure index, and the `missed` rows
 *   any other selection   the index of the scope's events, within the replay window (R1)
 */
import { takesEvent } from "../../../../lib/events/match.ts";
import { type EventKey, ulidFloor } from "../../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../../lib/limits.ts";
import { merged } from "../../../../lib/merged.ts";
import { entriesOfScope } from "../../../../lib/store/events/event_index.ts";
import type { PendingDeps } from "../../../../lib/store/jobs/pending_jobs.ts";
import { type Prefix, within } from "../../../../lib/store/key.ts";
import { BULK_ROWS } from "../../../../lib/store/kv.ts";
import { scopeOfEndpoint } from "../../../../lib/store/rows/endpoints.ts";
import { failureKeys } from "../../../../lib/store/rows/failures.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { holderFamilies } from "../../history/open_deliveries.ts";
import type { Target } from "../../model/target.ts";
import { isUndelivered, type Selection, takesTime, takesType } from "./selection.ts";

export interface Candidate {
  key: EventKey;
  /** Its entry already rules it out. It still counts towards the bound of a scan. */
  isRuledOut?: boolean;
}

export interface Scan {
  /** An event's key, or what sorts among them: where an earlier scan has ended. */
  from?: string;
  newestFirst?: boolean;
  /** The events in a page, and the rows in a read. */
  pageSize: number;
}

/** In the order of their keys, except for pending events. Those must be selected alone, or with delivered ones. */
export function candidates(
  target: Target,
  selection: Selection,
  scan: Scan,
  d: PendingDeps,
): AsyncIterable<Candidate> | Iterable<Candidate> {
  const { keys, standings } = selection;
  if (keys) return [...new Set(keys)].sort().map((key) => ({ key, isRuledOut: !takesTime(selection, key) }));
  if (!isUndelivered(standings)) return inScope(target, selection, scan, d);
  return standings.includes("pending")
    ? inJobs(target, selection, scan, d)
    : inFailures(target, selection, scan, d);
}

/** The position before the selection's first event. */
export const beginOf = ({ since, by_attempts }: Pick<Selection, "since" | "by_attempts">): string =>
  ulidFloor(by_attempts ? 0 : since ?? 0);

/** The range of keys that a scan covers. It is empty unless `from` is before `to`. */
function rangeOf(selection: Selection, scan: Scan, notBefore = ""): { from: string; to: string } {
  const from = [beginOf(selection), scan.from ?? "", notBefore].sort().at(-1)!;
  return { from, to: typeof selection.until === "number" ? ulidFloor(selection.until) : "~" };
}

async function* inScope(
  { row }: Target,
  selection: Selection,
  scan: Scan,
  d: PendingDeps,
): AsyncGenerator<Candidate> {
  const range = rangeOf(selection, scan, ulidFloor(d.now() - REPLAY_WINDOW_MS));
  if (range.from >= range.to) return;
  const entries = entriesOfScope(d.kv, scopeOfEndpoint(row), { ...range, reverse: !!scan.newestFirst });
  for await (const { key, type, item_types } of entries) {
    // The platform's entries have no type.
    const isWanted = !type || takesEvent(row.events, { type, item_types }) && takesType(selection, type);
    yield { key, isRuledOut: !isWanted };
  }
}

function inFailures(
  { row: { id } }: Target,
  selection: Selection,
  scan: Scan,
  d: PendingDeps,
): AsyncGenerator<Candidate> {
  const { from, to } = rangeOf(selection, scan), reverse = !!scan.newestFirst;
  // A search looks at the key behind its page, too.
  const batchSize = Math.min(BULK_ROWS, scan.pageSize + 1);
  async function* keysIn(index: Prefix<true>): AsyncGenerator<Candidate> {
    const range = { start: within(index, from), end: within(index, to) };
    for await (const { key } of d.kv.list(range, { reverse, batchSize })) {
      yield { key: key.at(-1) as EventKey };
    }
  }
  const indexes = Object.entries({
    missed: recoveryKeys.missedOf(id),
    dead: failureKeys.undeliveredIn(id, "ended"),
    failing: failureKeys.undeliveredIn(id, "open"),
  }).filter(([standing]) => selection.standings.some((one) => one === standing));
  return merged(from < to ? indexes.map(([, index]) => keysIn(index)) : [], reverse);
}

/** An event that is not fanned out yet has no endpoint, and is not found. */
async function* inJobs(
  target: Target,
  selection: Selection,
  { pageSize }: Scan,
  d: PendingDeps,
): AsyncGenerator<Candidate> {
  for (const family of holderFamilies(d, [target], pageSize, false)) {
    for await (const job of family) {
      if (job?.kind !== "deliver") continue;
      const isLive = job.endpoint === target.row.id && !job.cancelled;
      for (const { event, attempt, type } of job.items) {
        const isWanted = isLive && attempt === 1 && takesTime(selection, event) && takesType(selection, type);
        yield { key: event, isRuledOut: !isWanted };
      }
    }
  }
}
