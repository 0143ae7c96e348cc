/** Checks of the outboxes in applications' databases, from their relays' reports. */
import { outdatedOutbox } from "../../lib/postgres/outbox_version.ts";
import type { OutboxRow } from "../../lib/store/rows/outboxes.ts";
import { whyStopped, wordsOf } from "../outbox/relay/outboxes.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

/** One finding for each. @param now Unix ms */
export function checkOutboxes(rows: readonly OutboxRow[], now: number): Finding[] {
  return rows.map((row) => {
    const { name, waiting, refused } = row, check = `outbox ${name}`, stopped = whyStopped(row, now);
    if (stopped !== null) {
      const { what, fix } = wordsOf(stopped);
      const wait = row.unseen ? "its events were never reached" : `${waiting} events waited there`;
      return failed(check, `has stopped: ${what}; ${wait}`, fix);
    }
    const [first] = refused.events;
    return first === undefined
      ? ok(check, waiting === 1 ? "1 event waits" : `${waiting} events wait`)
      : warning(check, `${refused.count} events were refused: ${first.message}`, first.fix);
  });
}

export const checkReportedVersions = (rows: readonly OutboxRow[]): Finding[] =>
  rows.flatMap(({ name, sql_version, fault }) =>
    sql_version === undefined || fault !== null ? [] : [versionFinding(name, sql_version)]
  );

export function versionFinding(name: string, version: number): Finding {
  const check = `outbox SQL ${name}`, outdated = outdatedOutbox(version);
  return outdated === null ? ok(check, `version ${version}`) : warning(check, outdated.what, outdated.fix);
}
