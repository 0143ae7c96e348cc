/** Checks the events of a time range on request, one page at a time. It leaves the background check's cursor alone. */
import { ulidFloor } from "../../../lib/ids.ts";
import { REPLAY_WINDOW_MS, SECOND_MS } from "../../../lib/limits.ts";
import { type BudgetDeps, ReadBudget } from "../../../lib/runtime/background/read_budget.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { type CheckDeps, RepairCheck } from "./check.ts";
import { checkLineHeads } from "./line_heads.ts";
import { Pace } from "./pace.ts";
import type { RepairReport } from "./report.ts";

export interface RangeRequest {
  /** Events that occurred from `since` and before `until`, Unix ms. The default is the whole replay window. */
  since?: number | undefined;
  until?: number | undefined;
  /** The `next_cursor` of the page before. */
  cursor?: string | undefined;
  dry_run?: boolean | undefined;
}

export interface RangePage extends RepairReport {
  /** Null: the range is complete. */
  next_cursor: string | null;
}

/** A page takes no more events after this much work. */
const PAGE_MS = 3 * SECOND_MS;

export async function checkRange(
  request: RangeRequest,
  d: CheckDeps & BudgetDeps & { timers: Timers },
): Promise<RangePage> {
  const { since = 0, until = Infinity, cursor = "" } = request, now = d.now();
  const reader = new ReadBudget(d).open(request, (ms) => pause(ms, d.timers));
  const pace = new Pace({ ...reader, checkpoint: () => false });
  const check = new RepairCheck(d, pace, request.dry_run);
  const positionOf = (at: number): string =>
    ulidFloor(Math.min(now + 1, Math.max(at, now - REPLAY_WINDOW_MS)));
  const start = positionOf(since), to = positionOf(until);
  if (cursor === "" && since < now - REPLAY_WINDOW_MS) await checkLineHeads(check, "expired");
  const reached = await check.addRange(cursor > start ? cursor : start, to, () => pace.spentMs >= PAGE_MS);
  await check.settle();
  return { ...check.report, next_cursor: reached === to ? null : reached };
}
