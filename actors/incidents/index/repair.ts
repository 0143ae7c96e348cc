/** Removes the entries of endpoints that are well again, and writes those that are missing. No result depends on it, only cost. */
import type { Run } from "../../../lib/runtime/background/task.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { SurveyDeps } from "../deps.ts";
import { type Survey, survey } from "./survey.ts";

export const REPAIR_TASK = "trouble_repair";
/** Fewer repairs wait for the periodic run. */
const MANY_REPAIRS = 20;
/** Events wait behind a commit of many rows (F1). */
const REPAIRS_AT_ONCE = 40;

export async function repairIndex(d: SurveyDeps & { committer: Committer }, run: Run): Promise<void> {
  const counted = await run.waitFor(d.backlog.sample());
  const { repairs } = await survey(d, { scope: { level: "platform" } }, { counted, own: null });
  while (repairs.length > 0 && !run.checkpoint()) {
    // A failed check means that a newer entry was written.
    await Promise.all(repairs.splice(0, REPAIRS_AT_ONCE).map((unit) => d.committer.commit(unit)));
  }
}

/** Spares the next reader the work that this survey had. */
export function repairIfCostly({ background }: SurveyDeps, { repairs }: Survey): void {
  if (repairs.length >= MANY_REPAIRS) void background.wake(REPAIR_TASK);
}
