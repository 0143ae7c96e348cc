/**
 * Which endpoints receive an event, written a second time. It does not use lib/events/match.ts on purpose: the model
 * must not share the mistakes of what it judges.
 */
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";

export interface Seen {
  type: string;
  tenant: string | null;
  partner: string | null;
  identity: string | null;
  /** The endpoint that an event about one is about. */
  about: string | null;
  /** `data.n`: producers number their events. */
  n: number | undefined;
}

const EVEN = Array.from({ length: 200 }, (_, i) => 2 * i);
/** The filters that endpoints have here, each with what it means. */
export const FILTERS = new Map<string, (n: number | undefined) => boolean>([
  [`{"n":{"$in":[${EVEN}]}}`, (n) => EVEN.includes(n!)],
  [`{"$not":{"n":{"$in":[${EVEN}]}}}`, (n) => !EVEN.includes(n!)],
  ['{"$or":[{"n":{"$gte":5}},{"n":{"$exists":false}}]}', (n) => n === undefined || n >= 5],
]);

/** The channels that producers give an event. They follow from its number, so the model need not read them. */
export const channelsOf = (n: number | undefined): string[] =>
  n === undefined ? [] : [[], ["a"], ["b"], ["a", "b"], ["c", "a"]][n % 5]!;

/** S1: whether this endpoint may ever see the event. */
export function mayEverSee(event: Seen, endpoint: EndpointRow): boolean {
  const level = endpoint.tenant_id ? "tenant" : endpoint.partner_id ? "partner" : "platform";
  if (event.about !== null) {
    // It goes to platform endpoints, to those of the endpoint's partner, and to those of its tenant unless it
    // is a `webhook.disabled`. It never goes to the endpoint that it is about.
    if (event.about === endpoint.id) return false;
    if (level === "tenant") return event.type !== "webhook.disabled" && event.tenant === endpoint.tenant_id;
    return level === "platform" || event.partner === endpoint.partner_id;
  }
  switch (level) {
    case "platform":
      return true;
    case "partner":
      return event.tenant !== null && event.partner !== null && event.partner === endpoint.partner_id;
    case "tenant":
      return event.tenant === endpoint.tenant_id;
  }
}

/** Whether the event is within the endpoint's scope and passes its filters. */
export function passes(event: Seen, endpoint: EndpointRow): boolean {
  if (event.type === "webhook.test" || !mayEverSee(event, endpoint)) return false;
  const families = [...event.type.matchAll(/[^A-Za-z0-9]/g)].map(({ index }) =>
    `${event.type.slice(0, index + 1)}*`
  );
  const names = [event.type, "*", ...families];
  if (!names.some((name) => endpoint.events.includes(name))) return false;
  if (endpoint.filter && !FILTERS.get(endpoint.filter)!(event.n)) return false;
  if (endpoint.channels && new Set(endpoint.channels).isDisjointFrom(new Set(channelsOf(event.n)))) {
    return false;
  }
  if (endpoint.identity_ids === null) return true;
  return event.identity !== null && new Set<string>(endpoint.identity_ids).has(event.identity);
}

export const receives = (event: Seen, endpoint: EndpointRow): boolean =>
  endpoint.enabled && matches(event, endpoint);

/** Whether it receives the event, or misses it because it is disabled. */
export const matches = (event: Seen, endpoint: EndpointRow): boolean =>
  endpoint.deleted_at === null && passes(event, endpoint);
