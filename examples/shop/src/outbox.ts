/** Typed events in the shop's own transactions: an event is sent if and only if its transaction commits. */
import type { Pool, PoolClient } from "pg";
import { emit as emitAny } from "pylota";
import type { EventData, EventVersions } from "./events.ts";

/** A wrong type name or wrong data does not compile. */
export const emit = emitAny<EventData, EventVersions>;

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
