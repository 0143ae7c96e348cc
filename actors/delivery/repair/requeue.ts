/**
 * Writes the jobs of dropped deliveries. The commit checks that their states (D1) and lines (Q1) are as they were found,
 * and that no other check has queued anything since this one began to scan the jobs.
 */
import { invariant } from "../../../lib/errors.ts";
import { deliverWrites } from "../../../lib/store/jobs/jobs.ts";
import { type Check, LEAST_CHECKS_PER_COMMIT, setRow, type Write } from "../../../lib/store/kv.ts";
import { type DeliverItem, MAX_ITEMS_PER_JOB } from "../../../lib/store/rows/jobs.ts";
import { repairKeys } from "../../../lib/store/rows/repair.ts";
import { MAX_STATE_CHECKS, stateChecks } from "../attempts/delivery_state.ts";
import { type LineDeps, unitOf } from "../order/changes.ts";
import { outOfLine } from "../order/line.ts";
import { checkName } from "../pipeline/record_batch.ts";
import type { Remedy } from "./decide.ts";
import { isSamePosition, positionsIn, readLines, type Suspect } from "./suspects.ts";

export interface Repair {
  suspect: Suspect;
  remedy: Remedy;
}

/** The checks of a delivery's state, and one of its line. */
const CHECKS_PER_REPAIR = MAX_STATE_CHECKS + 1;
invariant(CHECKS_PER_REPAIR < LEAST_CHECKS_PER_COMMIT, "J1 (a repair and its fence fit one commit)");
/** Other instances may keep changing a busy line. */
const MAX_TRIES = 5;

export const repairsPerCommit = (checksPerCommit: number): number =>
  Math.min(MAX_ITEMS_PER_JOB, Math.floor((checksPerCommit - 1) / CHECKS_PER_REPAIR));

/**
 * @param repairs of one endpoint, in order
 * @returns the fence for the next commit. Null: something has changed, and nothing was written.
 */
export async function requeue(repairs: readonly Repair[], fence: Check, d: LineDeps): Promise<Check | null> {
  let next = await commit(repairs, fence, d);
  const hasLines = repairs.some(({ suspect }) => suspect.line !== null);
  for (let tries = 1; next === null && hasLines && tries < MAX_TRIES; tries++) {
    next = await d.betweenRecords(() => commit(repairs, fence, d));
  }
  if (next !== null) d.poke();
  return next;
}

async function commit(repairs: readonly Repair[], fence: Check, d: LineDeps): Promise<Check | null> {
  const suspects = repairs.map(({ suspect }) => suspect),
    endpoint = suspects[0]!.target.row.id,
    now = d.now();
  const lines = await readLines(d.kv, suspects), positions = await positionsIn(lines);
  const dueOf = ({ backoff, attempt }: DeliverItem): number =>
    Math.max(now, backoff?.attempt === attempt ? backoff.due : 0);
  const unordered: DeliverItem[] = [], ending: DeliverItem[] = [];
  for (const [i, { suspect: { position, line }, remedy }] of repairs.entries()) {
    if (!isSamePosition(position, positions[i]!)) return null;
    const edit = lines[i]?.edit;
    if (position === "unseen" && !edit!.see(line!.seq)) return null;
    if (remedy.kind === "unblock") {
      if (typeof position === "string") continue;
      edit!.remove(line!.seq);
      ending.push(outOfLine(position.item));
    } else if (edit === undefined) unordered.push(remedy.item);
    else {
      const item = edit.anew({ ...remedy.item, line: line! }), not_before = dueOf(item);
      edit.put({ state: "waits", item, ...not_before > now && { not_before } });
    }
  }
  const ofLines = await unitOf(endpoint, new Set(lines.flatMap((line) => line?.edit ?? [])), d);
  const writes: Write[] = [
    setRow(repairKeys.fence(), true),
    ...ofLines.writes,
    ...deliverWrites(d.jobs, { endpoint, items: ending, cancelled: true }, now),
    ...[...Map.groupBy(unordered, dueOf)].flatMap(([due, items]) =>
      deliverWrites(d.jobs, { endpoint, items }, due)
    ),
  ];
  const ofStates = suspects.flatMap(({ key, state }) => stateChecks(endpoint, key, state));
  const checks = [
    fence,
    ...ofLines.checks,
    ...new Map(ofStates.map((one) => [checkName(one), one])).values(),
  ];
  const settled = await d.committer.commit({ checks, writes });
  return settled.ok ? { key: fence.key, versionstamp: settled.versionstamp } : null;
}
