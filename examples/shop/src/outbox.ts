/** Typed events in the shop's own transactions: an event is sent if and only if its transaction commits. */
import type { Pool, PoolClient } from "pg";
import { type NewEvent, stringify } from "pylota";
import type { EventData, EventVersions } from "./events.ts";

/** A wrong type name or wrong data does not compile. */
export async function emit(
  tx: PoolClient,
  event: NewEvent<EventData, string, EventVersions> & { tenant: string },
): Promise<void> {
  const { tenant, owner, type, data, event_id, channels, headers = {}, versions = {} } = event;
  const sql = `select pylota.emit($1, $2, $3, $4::text::json, id => $5, channels => $6::text[],
    headers => $7::text::json, versions => $8::text::json)`;
  await tx.query(sql, [
    tenant,
    owner,
    type,
    stringify(data),
    event_id,
    channels,
    stringify(headers),
    stringify(versions),
  ]);
}

export async function transaction<T>(db: Pool, work: (tx: PoolClient) => Promise<T>): Promise<T> {
  const tx = await db.connect();
  try {
    await tx.query("begin");
    const result = await work(tx);
    await tx.query("commit");
    return result;
  } catch (error) {
    await tx.query("rollback");
    throw error;
  } finally {
    tx.release();
  }
}
