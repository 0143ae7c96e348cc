/**
 * Moves the queue of an older store into its own table, before the store is used. Each batch is one transaction that
 * also stores the progress, so any number of processes may take part, and any of them may die.
 */
import { SECOND_MS } from "../../../../limits.ts";
import { type Connection, PgError } from "../../../../postgres/connection.ts";
import { pause } from "../../../../runtime/waits.ts";
import type { StorePorts } from "../../driver.ts";
import { STATEMENT_MS } from "../statements.ts";
import { isSplit, readRelease } from "./layout.ts";
import { BEGIN, withDeadline } from "./migrate.ts";

/** By then the server has ended every statement that began with the commit function of `rows.sql`. */
export const SETTLE_MS = STATEMENT_MS + SECOND_MS;
const ROWS_PER_BATCH = 500;
const RETRY_MS = SECOND_MS / 4, MAX_TRIES = 40;
const LOCK_NOT_AVAILABLE = "55P03";

/** @throws PgError, ConnectionEnded. The caller then closes the connection. */
export async function moveQueue(
  connection: Connection,
  { timers, clock, migrating }: StorePorts,
): Promise<void> {
  const isDone = async (): Promise<boolean> => isSplit(await withDeadline(readRelease(connection), timers));
  if (await isDone()) return;
  let rows = 0, tries = 0;
  const report = (isDone: boolean): void => migrating?.({ name: "queue_table", rows, isDone });
  report(false);
  await pause(SETTLE_MS, timers);
  do {
    const began = clock(), isMoved = await withDeadline(moveBatch(connection), timers);
    if (isMoved) [rows, tries] = [rows + ROWS_PER_BATCH, 0]; // A family's last batch is smaller.
    else if (++tries === MAX_TRIES) {
      throw new PgError({ C: LOCK_NOT_AVAILABLE, M: "an open transaction keeps the queue from moving" });
    }
    report(false);
    // The commits of the previous release wait for a batch, so they get as much time as it took.
    await pause(isMoved ? clock() - began : RETRY_MS, timers);
  } while (!await isDone());
  report(true);
}

/** @returns false if another transaction is in the way */
async function moveBatch(connection: Connection): Promise<boolean> {
  await connection.run(BEGIN);
  const [row] = await connection.rows(`select pylota_store.move_queue(${ROWS_PER_BATCH}) as is_moved`);
  await connection.run("commit");
  return row!.is_moved === "t";
}
