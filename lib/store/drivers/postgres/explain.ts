/** Why the store in PostgreSQL could not be opened, and what to do. */
import { AddressError, addressOf, shownAddress } from "../../../postgres/address.ts";
import { PgError } from "../../../postgres/connection.ts";
import { PG_FAULTS, type PgFault, pgFaultOf } from "../../../postgres/faults.ts";
import { NewerSchemaError, UnusableSchemaError } from "./schema/inspect.ts";

/** `PG_FAULTS` has advice for an outbox under these codes. */
const STORE_FAULTS: Partial<Record<PgFault, { what: string; fix: string }>> = {
  permission_denied: {
    what: "does not let the role use the schema pylota_store",
    fix: "As the schema's owner run: grant usage on schema pylota_store to ROLE; " +
      "grant all on all tables in schema pylota_store to ROLE; " +
      "grant usage, update on sequence pylota_store.versions to ROLE;",
  },
  not_installed: {
    what: "has only a part of the schema pylota_store",
    fix: "Copy all of it, with its sequence and its functions: pg_dump --schema=pylota_store",
  },
};

/** What is wrong with the store's database, and what to do. */
export const describeFault = (fault: PgFault): { what: string; fix: string } =>
  STORE_FAULTS[fault] ?? PG_FAULTS[fault];

export function explain(url: string, error: unknown): string {
  const cannot = `Cannot open the store: PostgreSQL at ${shownAddress(url)}`;
  if (
    error instanceof AddressError || error instanceof NewerSchemaError || error instanceof UnusableSchemaError
  ) {
    return `${cannot}: ${error.message}`;
  }
  const fault = pgFaultOf(error), { user, database } = addressOf(url);
  const hasSchema = /\b(pylota_store|rows|queue|release)\b/.test(String(error));
  if (fault === "permission_denied" && !hasSchema) {
    return `${cannot} does not let ${user} make the schema pylota_store. As the database's owner run: ` +
      `grant create on database "${database}" to "${user}"`;
  }
  const { what, fix } = describeFault(fault), advice = fix.replaceAll("ROLE", () => `"${user}"`);
  return `${cannot} ${what}${error instanceof PgError ? ` (${error.message})` : ""}. ${advice}`;
}
