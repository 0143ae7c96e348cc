/**
 * Which deliveries an endpoint's stored cancellations select. A resend carries the number of the last cancellation before
 * it, and only later ones select it. So no clock decides which of the two came first.
 */
import { takes } from "../../../lib/events/match.ts";
import { type EventKey, ulidTime } from "../../../lib/ids.ts";
import { MIN_STEP_MS } from "../../../lib/store/clock/clock_state.ts";
import type { CancellationRow } from "../../../lib/store/rows/cancellations.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";

/** Events of these types that occurred from `since` until before `until`, Unix ms. Absent: all. */
export interface CancelChoice {
  types?: string[] | undefined;
  since?: number | undefined;
  until?: number | undefined;
  /** Only these events. */
  keys?: ReadonlySet<EventKey> | undefined;
}

/** A delivery. Without a `type`, as in a Fanout job, it may have any. */
export type Candidate = Pick<DeliverItem, "event" | "after_cancellation"> & { type?: string };

/** Whether the delivery has one of the types, and its event lies in the time range. */
export function isInRange(
  { types, since = 0, until = Infinity }: Omit<CancelChoice, "keys">,
  { event, type }: Candidate,
): boolean {
  const at = ulidTime(event);
  return at >= since && at < until && (types === undefined || type === undefined || takes(types, type));
}

/** The field that exempts a resend from the endpoint's cancellations so far. */
export const afterCancellations = ({ cancellations }: EndpointRow): { after_cancellation?: number } =>
  cancellations === undefined ? {} : { after_cancellation: cancellations.last };

export class Cancellations {
  /** Both lists have the latest first. */
  readonly #ofEvent = new Map<EventKey, CancellationRow[]>();
  readonly #ofRanges: CancellationRow[] = [];

  /** @param rows in the order of their numbers */
  constructor(readonly rows: readonly CancellationRow[], readonly now: () => number) {
    for (const row of rows.toReversed()) {
      if (row.keys === undefined) this.#ofRanges.push(row);
      else for (const key of row.keys) this.#ofEvent.getOrInsert(key, []).push(row);
    }
  }

  selects(delivery: Candidate): boolean {
    return !this.selecting(delivery).next().done;
  }

  *selecting(delivery: Candidate): Generator<CancellationRow, void> {
    const { event, after_cancellation = 0 } = delivery;
    for (const row of this.#ofEvent.get(event) ?? []) {
      if (row.number > after_cancellation && isInRange(row, delivery)) yield row;
    }
    for (const row of this.#ofRanges) {
      if (row.number <= after_cancellation) return;
      if (event < row.made && isInRange(row, delivery) && !this.isAhead(row)) yield row;
    }
  }

  /** Whether the clock has gone back since it was made. Its range would then take in later events (K1). */
  isAhead({ made }: CancellationRow): boolean {
    return ulidTime(made) > this.now() + MIN_STEP_MS;
  }
}
