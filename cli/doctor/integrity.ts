/** The part of `doctor --deep` that looks for damage: in the pages of a file, and in the rows of any store. */
import { failed, type Finding, ok } from "../../actors/doctor/finding.ts";
import { keyText, SALVAGE_ADVICE, skipDamaged } from "../../lib/store/damage/damaged_row.ts";
import { reportOnly } from "../../lib/store/damage/row_guard.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { damageOfFile } from "../backup/sqlite_backup.ts";
import type { Line } from "../command.ts";
import { opened } from "../transfer/places.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { EventKey } from "../../lib/ids.ts";
import { unpack } from "../../lib/store/events/event_store.ts";
import { eventRowOf } from "../../lib/store/events/event_row.ts";
import { Quarantine } from "../../lib/store/damage/quarantine.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { settingsOf } from "../open_store.ts";

export const INTEGRITY = "integrity";
const ROWS_PER_READ = 200, ROWS_PER_NOTICE = 500_000;

/**
 * @param damaged gets the keys of damaged rows. A finding that passes holds only while it is empty.
 * @param readsRows false for a check of a time range, which must not take as long as a read of the whole store
 */
export function checkIntegrity(line: Line, damaged: Set<string>, readsRows: boolean): Promise<Finding[]> {
  return opened(line.host, settingsOf(line).store, async ({ kv, can, store, rowGuard, guardedClock }) => {
    const damage = can.file ? damageOfFile(store, "integrity_check") : null;
    if (damage !== null) {
      return [failed(INTEGRITY, `the store's file is damaged (${damage})`, SALVAGE_ADVICE)];
    }
    const passed = can.file ? ["the file's pages are intact"] : [];
    if (readsRows) {
      let rows = 0;
      const listing = reportOnly((key) => damaged.add(keyText(key)));
      const quarantine = new Quarantine({ kv, now: () => guardedClock.now(), reported: () => {} });
      // The rows of a later release may have other shapes, and a store with deliveries turned off gets no repair.
      const version = (await kv.get(storeKeys.schema()).catch(skipDamaged))?.value?.version ?? Infinity;
      const isReadOnly = line.has("dry-run") || version > VERSIONS.length ||
        !settingsOf(line).pipeline.deliveries;
      rowGuard.handler = isReadOnly ? listing : {
        ...listing,
        row: (row, remedy) => listing.row(row, remedy).then(() => quarantine.row(row, remedy)),
      };
      for await (const { key, value } of kv.list({ prefix: storeKeys.all() }, { batchSize: ROWS_PER_READ })) {
        if (key[0] === eventKeys.events()[0]) {
          const event = key[1] as EventKey;
          if (!await unpack(kv, event, eventRowOf(event, value)!).catch(skipDamaged)) {
            damaged.add(keyText(key));
          }
        }
        if (++rows % ROWS_PER_NOTICE === 0 && !line.json) line.notice(`Read ${rows} rows.`);
      }
      passed.push(`all ${rows} rows are readable`);
    }
    return passed.length === 0 ? [] : [ok(INTEGRITY, passed.join(", and "))];
  });
}
