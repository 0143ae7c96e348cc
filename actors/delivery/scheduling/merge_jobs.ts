/** Merges due job rows that are claimed or postponed together into fewer rows. Pure. */
import type { KvEntry } from "../../../lib/store/kv.ts";
import {
  type DeliverJob,
  type FanoutJob,
  type Job,
  MAX_ITEMS_PER_JOB,
} from "../../../lib/store/rows/jobs.ts";

/** A due row without room, and when it is to be looked at again. */
export interface Move {
  row: KvEntry<Job>;
  due: number;
}

/** Events of Fanout rows that go on as one. What becomes of them fits a commit or two. */
const MAX_EVENTS_PER_JOB = 250;

/**
 * Rows of one endpoint go on as one, and so do those with events of one tenant. A backlog then costs fewer rows, reads and commits. What
 * threw before stays alone: one poisoned item holds up no neighbour. So does a part of a job that was split.
 * @param maxRows of a group. Its commit checks each.
 */
export function groupMergeable<M extends Pick<Move, "row">>(moves: readonly M[], maxRows: number): M[][] {
  const groups: M[][] = [];
  const open = new Map<string, { moves: M[]; items: number }>();
  for (const move of moves) {
    const job = move.row.value;
    if (job.throws !== undefined || job.kind === "fanout" && job.deliveries !== undefined) {
      groups.push([move]);
      continue;
    }
    const [name, items, most] = job.kind === "deliver"
      ? [`${job.endpoint} ${job.cancelled}`, job.items.length, MAX_ITEMS_PER_JOB]
      : [
        `${job.whose} ${job.untouched} ${job.repeated} ${job.resent} ${job.rewound}`,
        job.events.length,
        MAX_EVENTS_PER_JOB,
      ];
    let group = open.get(name);
    if (group === undefined || group.moves.length === maxRows || group.items + items > most) {
      open.set(name, group = { moves: [], items: 0 });
      groups.push(group.moves);
    }
    group.moves.push(move);
    group.items += items;
  }
  return groups;
}

/** The job of a group. */
export function mergeJobs(moves: readonly Pick<Move, "row">[]): Job {
  const jobs = moves.map(({ row }) => row.value), first = jobs[0]!;
  return first.kind === "deliver"
    ? { ...first, items: (jobs as DeliverJob[]).flatMap(({ items }) => items) }
    : { ...first, events: (jobs as FanoutJob[]).flatMap(({ events }) => events) };
}
