/**
 * Splits a Fanout job whose events go to many endpoints. 1,000 events for 200 endpoints would block the event loop (L1)
 * and outlast their claim (J3). So each tenant's first part goes on, and the others become jobs that the pump opens as
 * memory allows. Pure.
 */
import type { EventKey } from "../../../lib/ids.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { FanoutJob } from "../../../lib/store/rows/jobs.ts";
import { byRules } from "../matching/matcher.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";
import type { Target } from "../model/target.ts";

/** What one Fanout job makes of a tenant's events that more than 20 endpoints can see. The rest gets jobs of its own. */
export const MAX_DELIVERIES_PER_FANOUT = 1_000;

interface Part {
  events: EventKey[];
  deliveries: number;
}

export class FanOutSplit {
  readonly #parts = new Map<string, Part[]>();

  /** Adds an event. @returns true: it is in one of `jobs`, and must not be fanned out now */
  defers(event: StoredEvent, targets: readonly Target[]): boolean {
    let deliveries = 0;
    // An ordered endpoint's line also records the events that it does not receive.
    for (const { row } of targets) if (row.ordering || byRules(event, row) === null) deliveries++;
    const parts = this.#parts.getOrInsert(shareKeyOfEvent(event), []);
    let last = parts.at(-1);
    if (last === undefined || last.deliveries + deliveries > MAX_DELIVERIES_PER_FANOUT) {
      parts.push(last = { events: [], deliveries: 0 });
    }
    last.events.push(event.key);
    last.deliveries += deliveries;
    return parts.length > 1;
  }

  /** @param untouched nobody had claimed the job before, so no attempt of these events has begun */
  jobs(untouched: boolean): FanoutJob[] {
    return [...this.#parts].flatMap(([whose, parts]) =>
      parts.slice(1).map((part): FanoutJob => ({
        v: 1,
        kind: "fanout",
        ...part,
        whose,
        ...untouched && { untouched },
      }))
    );
  }
}
