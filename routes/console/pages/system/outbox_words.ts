/** How an outbox that needs a person reads. Pure. */
import { wordsOf } from "../../../../actors/outbox/relay/outboxes.ts";
import type { OutboxRow } from "../../../../lib/store/rows/outboxes.ts";
import { moment } from "../../format.ts";

/** What is wrong with an outbox that stands still, and what to do. */
export function faultWords(
  stopped: string,
  { told_at }: OutboxRow,
  now: number,
): [what: string, fix: string] {
  const { what, fix } = wordsOf(stopped),
    since = stopped === "silent" ? ` since ${moment(told_at, now)}` : "";
  return [what[0]!.toUpperCase() + what.slice(1) + since, fix];
}
