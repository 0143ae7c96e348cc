/**
 * Removes expired rows, at the start and every ten minutes. A sweep goes on until none is left, in half of one
 * session's time. Several instances may sweep at once.
 */
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../limits.ts";
import type { Pool } from "./pool.ts";
import { Repeater, type RepeaterPorts } from "../repeater.ts";
import type { Table } from "./schema/layout.ts";
import { EXPIRED_AT_ONCE } from "./statements.ts";

const EVERY_MS = 10 * MINUTE_MS, RETRY_MS = 10 * SECOND_MS;

/** The column `expires` of a row that is kept for ever. */
export const NEVER = 0;

/** The column `expires` of a row that ends at `at` (Unix ms): hours since 1970, rounded up. */
export const hourAfter = (at: number): number => Math.min(Math.ceil(at / HOUR_MS), 2 ** 31 - 1);

export function startExpiry(
  pool: Pool,
  ports: RepeaterPorts & { horizon(): number },
): Repeater {
  let table: Table = "history";
  /** The sweep's progress. Without it each batch would pass the dead index entries of all earlier hours. */
  let fromHour = 0;
  return new Repeater(ports, 0, RETRY_MS, async () => {
    const began = ports.clock(), hour = Math.floor(ports.horizon() / HOUR_MS);
    const [row] = await pool.call(`expire_${table}`, [`${fromHour}`, `${hour}`]);
    const [removed, lastHour] = row as [number, number];
    if (removed === EXPIRED_AT_ONCE) {
      fromHour = lastHour;
      return ports.clock() - began;
    }
    fromHour = 0;
    table = table === "history" ? "queue" : "history";
    return table === "queue" ? 0 : EVERY_MS;
  });
}
