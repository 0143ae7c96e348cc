/** Finds the transactions that keep the store's database from removing dead rows, which makes every statement slower. */
import { MINUTE_MS } from "../../lib/limits.ts";
import type { Opened, OpenTransaction } from "../../lib/store/drivers/driver.ts";
import { type Finding, warning } from "./finding.ts";

const LONG_MS = 5 * MINUTE_MS;
/** The measure for a transaction whose start is hidden. The queue is due for a vacuum after half as many dead rows. */
export const LONG_TRANSACTIONS = 10_000;

const isLong = ({ ageMs, transactionsSince }: OpenTransaction): boolean =>
  ageMs === null ? transactionsSince >= LONG_TRANSACTIONS : ageMs >= LONG_MS;

const HOLDERS: Record<OpenTransaction["kind"], [name: string, fix: string]> = {
  session: [
    "the transaction of process",
    "Let it finish if it is a backup. Otherwise end it as that role: select pg_terminate_backend(ID). " +
    "The setting idle_in_transaction_session_timeout ends forgotten ones.",
  ],
  standby: ["a transaction on the standby of process", "End it there, or turn off hot_standby_feedback."],
  prepared: ["the prepared transaction", "In its database, run commit prepared ID, or roll it back."],
  slot: [
    "a transaction behind the replication slot",
    "End it on the standby. If the standby is gone for good: select pg_drop_replication_slot(ID).",
  ],
};

export async function checkVacuum(store: Pick<Opened, "oldestTransactions">): Promise<Finding[]> {
  return (await store.oldestTransactions?.() ?? []).filter(isLong).map((transaction) => {
    const { kind, id, details, ageMs, transactionsSince } = transaction, [name, fix] = HOLDERS[kind];
    const age = ageMs === null
      ? `while ${transactionsSince.toLocaleString("en")} others ran`
      : `for ${Math.floor(ageMs / MINUTE_MS)} minutes`;
    return warning(
      "vacuum",
      `${name} ${id} (${details}) has been open ${age}, ` +
        "so PostgreSQL cannot remove dead rows and the store gets slower",
      fix.replace("ID", () => id),
    );
  });
}
