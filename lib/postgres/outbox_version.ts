/** The version of the outbox SQL in an application's database. `outbox.sql` declares it in `pylota.emit`. */
import type { Connection } from "./connection.ts";
import { NewerOutbox, OlderOutbox } from "./faults.ts";

/** What this release installs. */
export const OUTBOX_VERSION = 7;
/** What the previous release installs. A relay takes no event from an older outbox until `outbox install` has run. */
export const OLDEST_SERVED_VERSION = 6;

/** A function that declares no number has version 1. */
const declared = (name: string): string =>
  `coalesce(max(substring(p.prosrc from '${name} constant int := ([0-9]+)')::int), 1) as ${name}`;

/** The cast fails where there is no outbox. */
const VERSIONS = `select ${declared("outbox_version")}, ${declared("oldest_relay")}
  from pg_catalog.pg_proc p where p.proname = 'emit' and p.pronamespace = 'pylota'::pg_catalog.regnamespace`;

/** @throws NewerOutbox or OlderOutbox if this release cannot serve it, PgError if none is installed */
export async function readOutboxVersion(connection: Connection): Promise<number> {
  const [row] = await connection.rows(VERSIONS), version = Number(row!.outbox_version);
  if (Number(row!.oldest_relay) > OUTBOX_VERSION) throw new NewerOutbox(version, OUTBOX_VERSION);
  if (version < OLDEST_SERVED_VERSION) throw new OlderOutbox(version, OLDEST_SERVED_VERSION);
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
