/** Writes the hold into a copy of a KV file, before the copy has its name. So no service can start on it without one (H1). */
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { encodeKey } from "../../lib/store/drivers/key_bytes.ts";
import { deserializeValue, serializeForKv } from "../../lib/store/drivers/v8_values.ts";
import { withHold } from "../../lib/store/live/hold.ts";
import {
  schemaOfRows,
  type SchemaRow,
  type StoredHold,
  storeKeys,
  type StoreSchema,
} from "../../lib/store/rows/store.ts";

/** @returns the store's schema. Null: no service has run on the file, and it gets no hold. */
export function markBackup(path: string, hold: StoredHold): StoreSchema | null {
  using database = new DatabaseSync(path);
  const key = Buffer.from(encodeKey(storeKeys.schema()), "latin1");
  const found = database.prepare("SELECT v FROM kv WHERE k = ?").get(key);
  if (found === undefined) return null;
  const row = deserializeValue(found.v as Uint8Array) as SchemaRow;
  database.exec("PRAGMA journal_mode = MEMORY; PRAGMA synchronous = OFF");
  database.prepare("UPDATE kv SET v = ? WHERE k = ?").run(serializeForKv(withHold(row, hold)), key);
  return schemaOfRows(row);
}
