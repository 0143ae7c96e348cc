/** Raises an old store to the version whose forms this release writes without asking. Older releases refuse it afterwards. */
import type { Timers } from "../lib/runtime/ports.ts";
import type { Kv } from "../lib/store/kv.ts";
import type { SchemaRow } from "../lib/store/rows/store.ts";
import { ALWAYS_WRITTEN } from "../lib/store/versions/formats.ts";
import { flagsOf } from "./background_flags.ts";
import { pinDeliveryRules } from "./format_8/pin_delivery_rules.ts";
import { requireNoOlderInstance } from "./older_instances.ts";

/**
 * It may be repeated, because the caller's commit of the row may fail.
 * @returns the raised schema row
 * @throws OlderReleaseRunningError
 */
export async function raiseOldStore(
  d: { kv: Kv; now(): number; timers: Timers },
  row: SchemaRow,
): Promise<SchemaRow> {
  await requireNoOlderInstance(d);
  if (row.version < 8) await pinDeliveryRules(d.kv);
  return { ...row, ...flagsOf(row), version: ALWAYS_WRITTEN, raised_at: d.now() };
}
