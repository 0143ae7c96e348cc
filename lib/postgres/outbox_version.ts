/** The version of the outbox SQL in an application's database. `outbox.sql` declares it in `pylota.emit`. */
import type { Connection } from "./connection.ts";
import { NewerOutbox } from "./faults.ts";

/**
 * What this release installs. Version 1 is the SQL of releases 0.4.0 and 0.5.0, which declares none. Version 2, of
 * 0.6.0 and 0.7.0, has no channels. Version 3, of 0.8.0 to 0.11.0, neither retains relayed events nor repairs its
 * sequence. Up to version 4, of 0.12.0, every role that can use the schema can emit, and events have neither headers
 * nor versions. Version 5, of 0.13.0 and 0.14.0, has no priority and does not record its origin. Version 6, of
 * 0.15.0, takes JSON and headers that the service then rejects.
 */
export const OUTBOX_VERSION = 7;

const declared = (name: string): string =>
  `coalesce(max(substring(p.prosrc from '${name} constant int := ([0-9]+)')::int), 1) as ${name}`;

/** The cast fails where there is no outbox. */
const VERSIONS = `select ${declared("outbox_version")}, ${declared("oldest_relay")}
  from pg_catalog.pg_proc p where p.proname = 'emit' and p.pronamespace = 'pylota'::pg_catalog.regnamespace`;

/** @throws NewerOutbox if this release cannot serve it, PgError if none is installed */
export async function readOutboxVersion(connection: Connection): Promise<number> {
  const [row] = await connection.rows(VERSIONS), version = Number(row!.outbox_version);
  if (Number(row!.oldest_relay) > OUTBOX_VERSION) throw new NewerOutbox(version, OUTBOX_VERSION);
  return version;
}

/** What to tell people about a version that works but is not current. Null: it is current, or newer. */
export function outdatedOutbox(version: number): { what: string; fix: string } | null {
  if (version >= OUTBOX_VERSION) return null;
  return {
    what: `its SQL is version ${version}, and this release has version ${OUTBOX_VERSION}`,
    fix: "Install it again, while applications keep emitting: " +
      "pylota-webhooks outbox install --postgres URL --application ROLE --relay ROLE",
  };
}
