/** The title of a place's first page and the line below it. Both are true of every event and endpoint of the place. Pure. */
import { throttledUntil } from "../../../actors/delivery/endpoints/throttle.ts";
import { type Hour, totalOf } from "../../../actors/delivery/operator/stats.ts";
import { quantile } from "../../../lib/histogram.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { plural, relative, span } from "../format.ts";
import type { Now } from "../../../actors/incidents/incidents.ts";
import { OWN_FAULT_TITLE } from "../own_faults.tsx";
import type { Endpoint } from "../reach.ts";
import { FAILING_FROM } from "../status.tsx";
import { needsPerson } from "../../../actors/incidents/trouble.ts";
import { eventsWaiting, isAged, isUncounted, sentences } from "./words.ts";

export interface Known {
  now: Now;
  hours: readonly Hour[];
  /** A tenant's endpoints, which may be newer than the count. Null: the place is not a tenant. */
  endpoints: readonly Endpoint[] | null;
  hasOwnFault: boolean;
}

/** A count of this age is too old for a title in the present tense. */
const OUTDATED_MS = 30 * SECOND_MS;

export function headlineOf(known: Known, at: number): [title: string, lead: string] {
  const { now, endpoints } = known, delivered = deliveredText(known);
  const age = isAged(now.counted.at, at) && `The backlog was counted ${relative(now.counted.at, at)}.`;
  const needed = now.incidents.filter(needsPerson).length;
  if (needed > 0) return [`${plural(needed, "thing needs", "things need")} you`, sentences(delivered, age)];
  if (known.hasOwnFault || now.incidents.some(({ cause }) => cause === "own_fault")) {
    return [OWN_FAULT_TITLE, "Events are still accepted and stored."];
  }
  const uncounted = endpoints?.some((endpoint) => isUncounted(now.counted, endpoint)) ?? false;
  const waiting = now.waiting > 0
    ? sentences(waitingText(now, at), age)
    : uncounted
    ? "Waiting events are not counted yet."
    : "";
  const states = (endpoints ?? []).flatMap((endpoint) => stateOf(endpoint, at) ?? []);
  if (states.length > 0) {
    const title = `${plural(states.length, "endpoint is", "endpoints are")} ${
      [...new Set(states)].sort().join(" or ")
    }`;
    return [title, waiting || sentences(delivered, age)];
  }
  const catching = now.found.filter(({ cause }) => cause === "catching_up").length;
  if (catching > 0) return [`${plural(catching, "endpoint is", "endpoints are")} catching up`, waiting];
  if (at - now.counted.at >= OUTDATED_MS) {
    return [
      `No incidents as of ${relative(now.counted.at, at)}`,
      "Waiting events have not been counted since.",
    ];
  }
  if (waiting !== "") return ["Nothing needs you", waiting];
  if (endpoints?.length === 0) return ["Nothing needs you", "There are no endpoints yet."];
  const { succeeded, dead } = totalOf(known.hours);
  // Events that are not fanned out yet may be of any place.
  const { oldest_at } = now.counted.unrouted, hasUnrouted = oldest_at !== null && isAged(oldest_at, at);
  const isAll = succeeded > 0 && dead === 0 && now.complete && !hasUnrouted;
  return [isAll ? "Everything is delivered" : "Nothing needs you", sentences(delivered, age)];
}

/** What keeps an endpoint from receiving events, as the portal's banner says it. Null: nothing. */
function stateOf({ row, health, codeFails }: Endpoint, now: number): string | null {
  if (row.deleted_at !== null) return null;
  if (!row.enabled) return "disabled";
  if (row.paused_at) return "paused";
  if (codeFails || (health?.consecutive_failures ?? 0) >= FAILING_FROM) return "failing";
  return throttledUntil(row, now) === null ? null : "throttled";
}

const waitingText = ({ waiting, oldest_waiting_at, complete }: Now, now: number): string =>
  `${complete ? "" : "At least "}${eventsWaiting(waiting)}; ${waiting === 1 ? "it" : "the oldest"} is ${
    span(Math.max(0, now - oldest_waiting_at!))
  } old.`;

function deliveredText({ now, hours, endpoints }: Known): string {
  const { succeeded, latency } = totalOf(hours), p95 = quantile(latency, 0.95);
  if (succeeded > 0) {
    const within = p95 === null ? "" : `, within ${span(p95)} (p95)`;
    return `${plural(succeeded, "delivery", "deliveries")} succeeded in the last 24 hours${within}.`;
  }
  if ((endpoints ?? now.found).some(({ health }) => (health?.last_success_at ?? 0) >= hours[0]!.hour)) {
    return "The latest deliveries are not counted yet.";
  }
  return "No successful deliveries counted in the last 24 hours.";
}
