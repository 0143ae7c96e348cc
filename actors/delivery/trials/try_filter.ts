/** How many of a scope's last events an endpoint would have received, with settings that are not saved yet. It only reads. */
import type { EventKey } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { keysOfScope } from "../../../lib/store/events/event_index.ts";
import { loadLeadingEvents } from "../../../lib/store/events/event_store.ts";
import { type Kv, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { ofDeletedOwners } from "../matching/erased_events.ts";
import type { Matcher, Receiver } from "../matching/matcher.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";

export interface FilterTried {
  /** Fewer than `EVENTS_TRIED` where there are no more, or the time or the bytes were used up. */
  events: number;
  passed: number;
  /** Left out before the filter is asked: by their type, channels or identity. */
  others: number;
  tooCostly: number;
  /** How many events each clause said no to. */
  clauses: Map<string, number>;
}

/** The payloads that the try-out of a filter reads, under `STILL_CLOCK`. */
const MAX_METERED_TRY_BYTES = 32 * 2 ** 20;
export const EVENTS_TRIED = 1_000;
const TRY_MS = 5 * SECOND_MS;

export async function tryFilter(
  endpoint: Receiver,
  d: { kv: Kv; matcher: Matcher; clock(): number; isClockStill?: true | undefined },
): Promise<FilterTried> {
  const last: EventKey[] = [];
  for await (const key of keysOfScope(d.kv, scopeOfEndpoint(endpoint), { reverse: true })) {
    if (last.push(key) === EVENTS_TRIED) break;
  }
  const tried: FilterTried = { events: 0, passed: 0, others: 0, tooCostly: 0, clauses: new Map() };
  // The filter is for future events, so past ones are tried in the endpoint's present version.
  const current = { ...endpoint, payload_pins: endpoint.payload_pins?.map((pin) => ({ ...pin, from: 0 })) };
  let bytesLeft = d.isClockStill ? MAX_METERED_TRY_BYTES : Infinity;
  for (const until = d.clock() + TRY_MS; last.length > 0 && d.clock() < until && bytesLeft > 0;) {
    const { events, taken } = await loadLeadingEvents(d.kv, last.slice(0, MAX_GET_MANY_KEYS)),
      page = [...events.values()];
    last.splice(0, taken);
    for (const event of page) bytesLeft -= payloadBytes(event);
    const deleted = await ofDeletedOwners(d.kv, page);
    for (const event of page.filter(({ key, body }) => body !== null && !deleted.has(key))) {
      const verdict = await d.matcher.verdict(event, current);
      tried.events++;
      if (verdict === null) tried.passed++;
      else if (verdict.rule === "filter_too_costly") tried.tooCostly++;
      else if (verdict.rule !== "filter") tried.others++;
      else tried.clauses.set(verdict.clause, (tried.clauses.get(verdict.clause) ?? 0) + 1);
    }
  }
  return tried;
}
