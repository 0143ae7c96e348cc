/**
 * Of which new mail a user is told, and when. Pure.
 *
 * - The notification comes 2 minutes after the last mail, so that a burst is one notification.
 *   It comes at most 10 minutes after the first, so that a steady stream is told of, too.
 * - With the filter `needs_reply`, mail without a verdict waits up to 5 minutes for its triage.
 *   Then it is forgotten.
 * - A mail counts once. Whether it is visible is decided when the notification is made (`desk.ts`), not here.
 */
import type { Id, IdentityId } from "../../../lib/ids.ts";
import type { NotificationPref, NotifyRow } from "../../../lib/store/rows/mail.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { MessageRow } from "../mailbox/payloads/rows.ts";

export const QUIET_MS = 2 * MINUTE_MS;
export const LONGEST_WAIT_MS = 10 * MINUTE_MS;
export const TRIAGE_HOLD_MS = 5 * MINUTE_MS;
/** With this many, the notification is made at once, so that the row stays small. */
export const MAX_COUNTED = 200;
/** With more than this many waiting for their triage, the oldest is forgotten. */
export const MAX_HELD = 200;

type Filter = NotificationPref["filter"];

/** What an event says of a mail: it is `new`, or it was `triaged`. */
export interface MailNews {
  kind: "new" | "triaged";
  identity: IdentityId;
  message: Id<"message">;
  needs_reply: boolean;
}

/** No row is rightly due further ahead. */
export const FURTHEST_DUE_MS: number = TRIAGE_HOLD_MS + LONGEST_WAIT_MS;

export const NOTHING: NotifyRow = { counted: [], held: [], first_at: null, last_at: null, due: null };

/** The row after one piece of news; the same row when it changes nothing. */
export function noted(row: NotifyRow, news: MailNews, filter: Filter, now: number): NotifyRow {
  const { identity, message } = news;
  const about = (mail: { message: string }) => mail.message === message;
  if (row.counted.some(about)) return row;
  const held = row.held.some(about);
  const counts = news.kind === "new" ? filter === "all" || news.needs_reply : held && news.needs_reply;
  if (counts) {
    return timed({
      counted: [...row.counted, { identity, message }],
      held: held ? row.held.filter((mail) => !about(mail)) : row.held,
      first_at: row.first_at ?? now,
      last_at: now,
      due: row.due,
    });
  }
  if (news.kind === "triaged") {
    // A verdict matters only to mail that waits for it.
    // This one says that no reply is needed: forget the mail.
    return held ? timed({ ...row, held: row.held.filter((mail) => !about(mail)) }) : row;
  }
  if (held) return row;
  const waiting = [...row.held, { identity, message, until: now + TRIAGE_HOLD_MS }];
  return timed({ ...row, held: waiting.slice(-MAX_HELD) });
}

/** Forgets mail that waited too long for its triage. */
export function expired(row: NotifyRow, now: number): NotifyRow {
  if (!row.held.some((mail) => mail.until <= now)) return row;
  return timed({ ...row, held: row.held.filter((mail) => mail.until > now) });
}

/** The row without times that a clock wrote while it was ahead. Its counted mail is told of soon. */
export function rewound(row: NotifyRow, now: number): NotifyRow {
  if (row.due === null || row.due <= now + FURTHEST_DUE_MS) return row;
  const held = row.held.map((mail) => ({ ...mail, until: now + TRIAGE_HOLD_MS }));
  return timed({ ...row, held, ...row.first_at !== null && { first_at: now, last_at: now } });
}

/** Whether it is time to tell of the counted mail. */
export const ripe = (row: NotifyRow, now: number): boolean =>
  row.counted.length >= MAX_COUNTED || (tellAt(row) ?? Infinity) <= now;

/** The row after its notification was made. */
export const told = (row: NotifyRow): NotifyRow => timed({ ...NOTHING, held: row.held });

function tellAt({ first_at, last_at }: NotifyRow): number | null {
  return first_at === null ? null : Math.min(last_at! + QUIET_MS, first_at + LONGEST_WAIT_MS);
}

function timed(row: NotifyRow): NotifyRow {
  const times = row.held.map((mail) => mail.until);
  const tell = tellAt(row);
  if (tell !== null) times.push(tell);
  return { ...row, due: times.length === 0 ? null : Math.min(...times) };
}

/** Flags of mail that its owner does not see as new. */
const OUT_OF_SIGHT = new Set(["archived", "spam", "trash"]);

/** Whether a mail is an inbound one that is in the inbox now. Null: it was erased. */
export function visible(mail: Pick<MessageRow, "direction" | "status" | "flags"> | null): boolean {
  return mail !== null && mail.direction === "inbound" &&
    (mail.status === "received" || mail.status === "released") &&
    !mail.flags.some((flag) => OUT_OF_SIGHT.has(flag));
}

export const needsReply = (mail: Pick<MessageRow, "triage" | "flags">): boolean =>
  mail.triage?.needs_reply ?? mail.flags.includes("needs_reply");
