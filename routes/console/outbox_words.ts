/** How an outbox that needs a person reads. Pure. */
import { wordsOf } from "../../actors/outbox/relay/outboxes.ts";
import type { OutboxRow } from "../../lib/store/rows/outboxes.ts";
import { count, moment, plural, span } from "./format.ts";
import type { OutboxTrouble } from "../../actors/incidents/outbox_trouble.ts";

/** `db.example.com:5432/shop` → `shop` */
export const databaseOf = ({ name }: Pick<OutboxRow, "name">): string =>
  name.slice(name.lastIndexOf("/") + 1);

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

export const outboxTitle = ({ cause, row }: OutboxTrouble): string =>
  cause === "outbox_stopped"
    ? `The outbox of ${databaseOf(row)} has stopped`
    : `${plural(row.refused.count, "event")} of ${databaseOf(row)} ${
      row.refused.count === 1 ? "is" : "are"
    } refused`;

export function outboxWhy(
  { cause, row, stopped, unknown }: OutboxTrouble,
  now: number,
): [what: string, more: string] {
  if (cause === "outbox_stopped") {
    const [what, fix] = faultWords(stopped!, row, now);
    return [what, `. ${fix}`];
  }
  if (unknown.length > 0) {
    const names = unknown.slice(0, MAX_NAMES).join(", ");
    const rest = unknown.length > MAX_NAMES ? ` and ${count(unknown.length - MAX_NAMES)} more` : "";
    const others = row.refused.events.some(({ type }) => !unknown.includes(type));
    return [
      `Nobody has registered ${names}${rest}`,
      others
        ? ". Register it, and its events are sent. The others are refused for another reason: review them."
        : ". Register it, and they are sent. Or drop them if they are a mistake.",
    ];
  }
  const [first] = row.refused.events;
  return [first?.type ?? "", `: ${first?.message ?? ""} ${first?.fix ?? ""}`];
}
/** So many types are named. */
const MAX_NAMES = 3;

/** Below the number of events, if that is known. */
export function outboxCost({ cause, row, stopped, events }: OutboxTrouble, now: number): string {
  if (row.unseen) return "Its events were never reached";
  const words = events === 1 ? "event" : "events";
  if (cause === "outbox_refused") {
    const since = Math.min(...row.refused.events.map((event) => event.since));
    return `${words} refused${Number.isFinite(since) ? ` since ${moment(since, now)}` : ""}`;
  }
  const age = row.oldest_at === null ? "" : `; the oldest for ${span(now - row.oldest_at)}`;
  // Who cannot look into the database has counted before.
  return stopped === "silent" || events === 0
    ? `${words} waited when it was last seen${age}`
    : `${words} waiting${age}`;
}
