/** Puts a dead letter's job back with a clean count, and removes the dead letter in the same commit. */
import type { Id } from "../../../lib/ids.ts";
import type { Kv, Write } from "../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../lib/store/listing.ts";
import { type DeadLetter, jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { ReplayDeps } from "./replay.ts";

/** `extra` rows (audit) join the commit. @returns null when there is no such dead letter */
export async function redrive(
  id: Id<"deadLetter">,
  d: ReplayDeps,
  extra: Write[] = [],
): Promise<DeadLetter | null> {
  const { key, value, versionstamp } = await d.kv.get(jobKeys.deadLetter(id));
  if (value === null) return null;
  const { throws: _, ...job } = value.job;
  const { writes } = d.jobs.write(job as DeadLetter["job"], d.now());
  const settled = await d.committer.commit({
    checks: [{ key, versionstamp }],
    writes: [{ op: "delete", key }, ...writes, ...extra],
  });
  d.poke();
  return settled.ok ? value : null;
}

export const listDeadLetters = (kv: Kv): Listing<DeadLetter> => listRows(kv, jobKeys.deadLetters());
