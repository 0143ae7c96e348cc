/** The progress of the check for dropped deliveries (`actors/delivery/repair/`). Earlier releases ignore these rows. */
import * as z from "zod";
import type { EventKey } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { ms } from "./columns.ts";

export const repairRow = z.object({
  /** A position among the keys of events. All events before it have been checked once. */
  cursor: z.string(),
  /** When the next run may begin, Unix ms. A run first moves this time ahead, as its lease. */
  due: ms,
  /** When the heads of ordered lines are checked next, Unix ms. */
  lines_due: ms,
});
export type RepairRow = z.infer<typeof repairRow>;

export const repairKeys = {
  progress: (): Key<RepairRow> => ["repair"],
  /** Events that still had a pending delivery when they were checked. They are checked again at `due`. */
  recheck: (due: number, id: string): Key<EventKey[]> => ["repair_recheck", due, id],
  rechecks: (): Prefix<EventKey[]> => ["repair_recheck"],
  /** Every commit that queues a dropped delivery checks and writes this row, so two checks never both queue it. */
  fence: (): Key<true> => ["repair_fence"],
};
