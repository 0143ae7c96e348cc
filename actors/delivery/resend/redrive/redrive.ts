/** Puts a dead letter's job back with a clean count, and removes the dead letter in the same commit. */
import type { Id } from "../../../../lib/ids.ts";
import { type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import { type Listing, listRows } from "../../../../lib/store/listing.ts";
import { type DeadLetter, type DeliverItem, jobKeys } from "../../../../lib/store/rows/jobs.ts";
import type { QueueDeps } from "../queue/new_runs.ts";
import { requireRestored } from "./damaged_rows.ts";

/**
 * `extra` rows (audit) join the commit.
 * @param selects the deliveries that are put back. The others stay in the dead letter.
 * @returns null when there is no such dead letter
 */
export async function redrive(
  id: Id<"deadLetter">,
  d: QueueDeps,
  extra: Write[] = [],
  selects: (item: DeliverItem) => boolean = () => true,
): Promise<DeadLetter | null> {
  const { key, value, versionstamp } = await d.kv.get(jobKeys.deadLetter(id));
  if (value === null) return null;
  await requireRestored(d.kv, value);
  const { throws: _, ...job } = value.job;
  let letter: Write = { op: "delete", key };
  if (job.kind === "deliver" && !job.items.every(selects)) {
    letter = setRow(key, { ...value, job: { ...job, items: job.items.filter((item) => !selects(item)) } });
    job.items = job.items.filter(selects);
  }
  if (job.kind === "fanout") job.resent = true;
  else job.items = job.items.map((item) => ({ ...item, resent: true }));
  const { writes } = d.jobs.write(job as DeadLetter["job"], d.now());
  const settled = await d.committer.commit({
    checks: [{ key, versionstamp }],
    writes: [letter, ...writes, ...extra],
  });
  d.poke();
  return settled.ok ? value : null;
}

export const listDeadLetters = (kv: Kv): Listing<DeadLetter> => listRows(kv, jobKeys.deadLetters());
