/** Checks the version of the outbox SQL in applications' databases, and who may emit there. */
import { failed, type Finding, warning } from "../../actors/doctor/finding.ts";
import { checkReportedVersions, versionFinding } from "../../actors/doctor/outboxes.ts";
import { outboxesIn } from "../../actors/outbox/relay/outboxes.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { Connection, ConnectionEnded, type ConnectionPorts, silence } from "../../lib/postgres/connection.ts";
import { PG_FAULTS, pgFaultOf } from "../../lib/postgres/faults.ts";
import { readOutboxAccess } from "../../lib/postgres/outbox_access.ts";
import { readOutboxVersion } from "../../lib/postgres/outbox_version.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import type { Kv } from "../../lib/store/kv.ts";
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
): Promise<Finding[]> {
  const asked = new Set(urls.map((url) => shownAddress(url)));
  const reported = checkReportedVersions((await outboxesIn(kv)).filter(({ name }) => !asked.has(name)));
  return [...await Promise.all(urls.map((url) => askDatabase(url, ports))), ...reported].flat();
}

const readFindings = async (name: string, connection: Connection): Promise<Finding[]> => [
  versionFinding(name, await readOutboxVersion(connection)),
  accessFinding(name, await readOutboxAccess(connection)),
];

async function askDatabase(url: string, ports: ConnectionPorts): Promise<Finding | Finding[]> {
  const name = shownAddress(url), check = `outbox SQL ${name}`;
  let connection: Connection | null = null;
  try {
    connection = await Connection.open(url, ports);
    const findings = await inTime(readFindings(name, connection), QUERY_MS, null, ports.timers);
    if (findings === null) throw new ConnectionEnded(true, silence(QUERY_MS));
    return findings;
  } catch (error) {
    const fault = pgFaultOf(error), { what, fix } = PG_FAULTS[fault];
    if (fault === "newer_outbox") {
      return failed(check, `the database ${what}: ${(error as Error).message}`, fix);
    }
    if (fault === "not_installed") return failed(check, `the database ${what}`, fix);
    // The service may reach a database that this machine does not.
    return warning(check, `cannot be read from here: the database ${what}`, fix);
  } finally {
    connection?.close();
  }
}
