/** Finds the transactions that keep the store's database from removing dead rows, which makes every statement slower. */
import { MINUTE_MS } from "../../lib/limits.ts";
import type { Opened, OpenTransaction } from "../../lib/store/drivers/driver.ts";
import { type Finding, warning } from "./finding.ts";

const LONG_MS = 5 * MINUTE_MS;
/** The measure for a transaction whose start is hidden. The queue is due for a vacuum after half as many dead rows. */
export const LONG_TRANSACTIONS = 10_000;

const isLong = ({ ageMs, transactionsSince }: OpenTransaction): boolean =>
  ageMs === null ? transactionsSince >= LONG_TRANSACTIONS : ageMs >= LONG_MS;

export async function checkVacuum(store: Pick<Opened, "oldestTransactions">): Promise<Finding[]> {
  return (await store.oldestTransactions?.() ?? []).filter(isLong).map((transaction) => {
    const { pid, role, database, ageMs, transactionsSince } = transaction;
    const age = ageMs === null
      ? `while ${transactionsSince.toLocaleString("en")} others ran`
      : `for ${Math.floor(ageMs / MINUTE_MS)} minutes`;
    return warning(
      "vacuum",
      `the transaction of process ${pid} (role ${role}, database ${database}) has been open ${age}, ` +
        "so PostgreSQL cannot remove dead rows and the store gets slower",
      `Let it finish if it is a backup. Otherwise end it as that role: select pg_terminate_backend(${pid}). ` +
        "The setting idle_in_transaction_session_timeout ends forgotten ones.",
    );
  });
}
