/** What the doctor says of the outboxes in applications' databases, as their relays told it. */
import { outboxesIn, whyStopped, wordsOf } from "../../actors/outbox/outboxes.ts";
import { realNow } from "../../lib/runtime/ports.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

/** One finding for each. */
export async function checkOutboxes(kv: Kv, now = realNow()): Promise<Finding[]> {
  return (await outboxesIn(kv)).map((row) => {
    const { name, waiting, refused } = row, check = `outbox ${name}`, stopped = whyStopped(row, now);
    if (stopped !== null) {
      const { what, fix } = wordsOf(stopped);
      const wait = row.unseen ? "its events were never reached" : `${waiting} events waited there`;
      return failed(check, `stands still: ${what}; ${wait}`, fix);
    }
    const [first] = refused.events;
    return first === undefined
      ? ok(check, waiting === 1 ? "1 event waits" : `${waiting} events wait`)
      : warning(check, `${refused.count} events were refused: ${first.message}`, first.fix);
  });
}
