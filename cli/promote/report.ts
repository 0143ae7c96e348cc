/** The words of `store promote`. Pure. */
import type { LaterChange, Outcome, Standing, Waiting } from "../../actors/promotion/protocol.ts";
import { iso } from "../../lib/instants.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { describeSpan } from "../../lib/retries/schedule_text.ts";
import type { Source } from "./doubts.ts";
import type { OutboxGap } from "./outbox_gaps.ts";

export type Repeated = Pick<LaterChange, "at" | "action" | "subject"> & Outcome;

/** Lines of each result. `--json` has all. */
const MAX_LISTED = 20;

const HEADINGS: Readonly<Record<Outcome["result"], string>> = {
  repeated: "Repeated",
  absent: "About something that this store does not have",
  not_repeated: "Not repeated, so make them again if you still want them",
  needs_you: "Repeated as far as possible, and the rest is up to you",
  failed: "Could not be repeated",
};

const counted = (count: number, one: string, many = `${one}s`): string =>
  `${count} ${count === 1 ? one : many}`;

export function standingLines({ hold, as_of, now }: Standing, source: Source | null): string[] {
  return [
    hold === null ? "The store is not held." : `The store is held, because ${hold.cause}.`,
    as_of === null
      ? "Its age is unknown."
      : `It has the data up to ${iso(as_of)}, which was ${
        describeSpan(Math.max(0, Math.round((now - as_of) / SECOND_MS)))
      } ago.`,
    ...source?.newestAt
      ? [`The newest change that ${source.option} knows of is from ${iso(source.newestAt)}.`]
      : [],
  ];
}

export function waitingLine({ deliveries, endpoints, unrouted_events }: Waiting): string {
  const parts = [
    deliveries > 0 && `${counted(deliveries, "delivery", "deliveries")} to ${counted(endpoints, "endpoint")}`,
    unrouted_events > 0 && `${counted(unrouted_events, "event")} to the endpoints that want them`,
  ].filter(Boolean);
  return parts.length === 0
    ? "Nothing waits in the store."
    : `It will send up to ${parts.join(", and ")}. Receivers may have some of these already.`;
}

export const RELAYS_NOTE =
  "Relays will add what waits in their outboxes, and their copies of lost events, unless those were erased or cancelled.";

export function changeLines(changes: readonly Repeated[]): string[] {
  return Object.entries(HEADINGS).flatMap(([result, heading]) => {
    const all = changes.filter((change) => change.result === result);
    if (all.length === 0) return [];
    if (result === "absent") return [`${heading}: ${all.length}`];
    // What asks for a person is never cut off.
    const shown = all[0]!.note === undefined ? all.slice(0, MAX_LISTED) : all;
    return [
      `${heading}:`,
      ...shown.flatMap((
        { at, action, subject, note },
      ) => [`  ${iso(at)}  ${action}  ${subject}`, ...note ? [`    ${note}`] : []]),
      ...shown.length < all.length ? [`  and ${all.length - shown.length} more, which --json lists`] : [],
    ];
  });
}

export const gapLine = ({ outbox, from, until, exact }: OutboxGap): string =>
  exact
    ? `The outbox ${outbox} cannot send again what it relayed from ${iso(from)} to ${
      iso(until)
    }. If it relayed events then, emit them again.`
    : `The outbox ${outbox} cannot send again what it relayed from ${
      iso(from)
    } up to its oldest kept copy. ` +
      "To see that time, run there: select min(relayed_at) from pylota.relayed";
