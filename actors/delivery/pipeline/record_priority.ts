/**
 * Which claims may overtake the recorder's queue. The next event of an ordered owner waits for the record of the one
 * before it, and must not wait while thousands of other endpoints' timeouts or deferrals are recorded (F1).
 */
import type { EndpointId } from "../../../lib/ids.ts";
import type { OpenClaim } from "../model/delivery.ts";

/**
 * The queue, with the claims first that have ordered deliveries and neither failures nor deferrals. No result overtakes
 * another of its own endpoint, because the endpoint's health depends on their order.
 */
export function orderedFirst(queue: Iterable<OpenClaim>): OpenClaim[] {
  const first: OpenClaim[] = [], rest: OpenClaim[] = [], overtaken = new Set<EndpointId>();
  for (const claim of queue) {
    const { results } = claim;
    const overtakes = results.some(({ delivery }) => delivery.line !== undefined) &&
      results.every(({ kind, delivery }) =>
        kind !== "failed" && kind !== "later" && !overtaken.has(delivery.target.row.id)
      );
    (overtakes ? first : rest).push(claim);
    if (!overtakes) { for (const { delivery } of results) overtaken.add(delivery.target.row.id); }
  }
  return [...first, ...rest];
}
