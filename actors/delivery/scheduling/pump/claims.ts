/** Claims job rows for the pump. A claim is a lease, stored as a moved due time (J3). */
import type { CommitDeps, Committer, Settled } from "../../../../lib/store/commit/committer.ts";
import type { Claim, Jobs } from "../../../../lib/store/jobs/jobs.ts";
import type { KvEntry, Write } from "../../../../lib/store/kv.ts";
import type { Job } from "../../../../lib/store/rows/jobs.ts";
import { type LogContext, logContextOf } from "../../model/log_context.ts";
import { mergeJobs } from "../merge_jobs.ts";

export interface ClaimDeps extends CommitDeps {
  jobs: Jobs;
  /** `Heartbeat.life` */
  life(): number;
  checksPerCommit: number;
  /** @param release gives back the room that was promised. */
  take(claim: Claim, release: () => void): void;
  failed(what: string, error: unknown, about?: LogContext): void;
}

/** A due row that has room. */
export interface Begin {
  row: KvEntry<Job>;
  /** Gives the room back. */
  release(): void;
}

/** The result of reading a page of jobs or wake-ups. It is final once its claims have settled. */
export interface Look {
  /** False: the store did not respond. */
  claims: Promise<boolean>[];
  /** When the next row is due, Unix ms. */
  next: number;
  /** More rows may be due now. */
  more: boolean;
}

/** Claims the rows as one job. `conflict`: one of them has changed. `unknown`: the store did not respond. */
export async function claim(rows: readonly Begin[], d: ClaimDeps): Promise<"taken" | "conflict" | "unknown"> {
  const due = mergeJobs(rows), claimed = d.jobs.writeClaimed(due), life = d.life();
  const release = () => rows.forEach((one) => one.release());
  let answered = true;
  try {
    const settled = await replaceRows(d.committer, rows, claimed.writes);
    if (settled.ok) {
      const { key, due: until, job } = claimed.row;
      const first = due.kind === "fanout" && due.untouched;
      const claim: Claim = { key, versionstamp: settled.versionstamp, until, life, job };
      d.take(first ? { ...claim, untouched: true } : claim, release);
      return "taken";
    }
  } catch (error) {
    d.failed("claim", error, logContextOf(due)); // it may be claimed: it comes back when the claim runs out
    answered = false;
  }
  claimed.undo();
  release();
  return answered ? "conflict" : "unknown";
}

/** Commits `writes` in place of the rows, if all of them are as they were read. */
export const replaceRows = (
  committer: Committer,
  rows: readonly Pick<Begin, "row">[],
  writes: readonly Write[],
): Promise<Settled> =>
  committer.commit({
    checks: rows.map(({ row: { key, versionstamp } }) => ({ key, versionstamp })),
    writes: [...rows.map(({ row: { key } }) => ({ op: "delete" as const, key })), ...writes],
  });
