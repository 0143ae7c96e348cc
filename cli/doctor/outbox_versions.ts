/** Checks the version of the outbox SQL in applications' databases, who may emit there, and whether they are copies. */
import { failed, type Finding, warning } from "../../actors/doctor/finding.ts";
import { checkReportedVersions, versionFinding } from "../../actors/doctor/outboxes.ts";
import { readClaim, readDatabaseIdentity, readStamps } from "../../actors/outbox/relay/claim/claim.ts";
import { FOREIGN_ROWS, isOwn, type Relayer, whyCopy } from "../../actors/outbox/relay/claim/origin.ts";
import { outboxesIn } from "../../actors/outbox/relay/outboxes.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { Connection, ConnectionEnded, type ConnectionPorts, silence } from "../../lib/postgres/connection.ts";
import { PG_FAULTS, pgFaultOf } from "../../lib/postgres/faults.ts";
import { readOutboxAccess } from "../../lib/postgres/outbox_access.ts";
import { readOutboxVersion } from "../../lib/postgres/outbox_version.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { accessFinding } from "./outbox_access.ts";

const QUERY_MS = 10 * SECOND_MS;

/**
 * The databases of `PM_OUTBOX` are asked, so that the result is current and needs no running service. For the others,
 * their relay's last report counts.
 */
export async function checkOutboxVersions(
  kv: Kv,
  urls: readonly string[],
  ports: ConnectionPorts,
  environment?: string,
): Promise<Finding[]> {
  const asked = new Set(urls.map((url) => shownAddress(url)));
  const relayer = environment === undefined
    ? null
    : { store: (await kv.get(storeKeys.id())).value, environment };
  const reported = checkReportedVersions((await outboxesIn(kv)).filter(({ name }) => !asked.has(name)));
  return [...await Promise.all(urls.map((url) => askDatabase(url, ports, relayer))), ...reported].flat();
}

const readFindings = async (
  name: string,
  connection: Connection,
  relayer: Relayer | null,
): Promise<Finding[]> => [
  versionFinding(name, await readOutboxVersion(connection)),
  accessFinding(name, await readOutboxAccess(connection)),
  ...relayer === null ? [] : await copyFindings(name, connection, relayer),
];

async function copyFindings(name: string, connection: Connection, relayer: Relayer): Promise<Finding[]> {
  const origin = (await readClaim(connection))?.origin ?? null,
    here = await readDatabaseIdentity(connection, name);
  const hasForeignRows = (await readStamps(connection, here)).some((stamp) => !isOwn(stamp, origin, here));
  const reason = (origin && whyCopy(origin, here, relayer)) ?? (hasForeignRows ? FOREIGN_ROWS : null);
  const { what, fix } = PG_FAULTS.looks_like_copy;
  return reason ? [failed(`outbox origin ${name}`, `the database ${what}: ${reason}`, fix)] : [];
}

async function askDatabase(
  url: string,
  ports: ConnectionPorts,
  relayer: Relayer | null,
): Promise<Finding | Finding[]> {
  const name = shownAddress(url), check = `outbox SQL ${name}`;
  let connection: Connection | null = null;
  try {
    connection = await Connection.open(url, ports);
    const findings = await inTime(readFindings(name, connection, relayer), QUERY_MS, null, ports.timers);
    if (findings === null) throw new ConnectionEnded(true, silence(QUERY_MS));
    return findings;
  } catch (error) {
    const fault = pgFaultOf(error), { what, fix } = PG_FAULTS[fault];
    if (fault === "newer_outbox" || fault === "older_outbox") {
      return failed(check, `the database ${what}: ${(error as Error).message}`, fix);
    }
    if (fault === "not_installed") return failed(check, `the database ${what}`, fix);
    // The service may reach a database that this machine does not.
    return warning(check, `cannot be read from here: the database ${what}`, fix);
  } finally {
    connection?.close();
  }
}
