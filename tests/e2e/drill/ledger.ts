/** What the producers sent and the receiver got, recorded outside the service. All times are Unix ms. */

export const ENDPOINTS = ["healthy", "failing", "ordered"] as const;
export type Endpoint = typeof ENDPOINTS[number];

export interface Interval {
  from: number;
  to: number;
}

export interface Delivery {
  /** The positions of its first request and of its first 2xx response, among all requests to the receiver. */
  firstRequest: number;
  firstSuccess: number | null;
  /** The `webhook-id`s that got a 2xx response. An event that a failover lost may come again under another. */
  ids: Set<string>;
}

export interface SentEvent {
  /** Its position in the ledger, which its data carries. */
  n: number;
  source: "http" | "outbox";
  owner: string;
  sentAt: number;
  /** When the client returned, or the application's transaction committed. Null: not yet, or the call failed. */
  acknowledgedAt: number | null;
  deliveries: Partial<Record<Endpoint, Delivery>>;
}

export const hasArrived = (event: SentEvent, endpoint: Endpoint): boolean =>
  (event.deliveries[endpoint]?.firstSuccess ?? null) !== null;

export class Ledger {
  readonly events: SentEvent[] = [];
  readonly lostTails: Interval[] = [];
  /** When a request came for a delivery that had already got a 2xx response. */
  readonly duplicatesAt: number[] = [];
  /** Calls that the client gave up after its retries. */
  readonly failedCalls: { at: number; code: string }[] = [];
  #requests = 0;

  send(source: SentEvent["source"], owner: string, sentAt: number): SentEvent {
    const event = { n: this.events.length, source, owner, sentAt, acknowledgedAt: null, deliveries: {} };
    this.events.push(event);
    return event;
  }

  receive(n: number, endpoint: Endpoint, request: { id: string; succeeded: boolean; at: number }): void {
    const position = this.#requests++;
    const delivery = this.events[n]!.deliveries[endpoint] ??= {
      firstRequest: position,
      firstSuccess: null,
      ids: new Set(),
    };
    if (delivery.firstSuccess !== null) this.duplicatesAt.push(request.at);
    if (!request.succeeded) return;
    delivery.firstSuccess ??= position;
    delivery.ids.add(request.id);
  }

  /** Whether the event has to be in the store: it was acknowledged, and not over HTTP during a lost tail. */
  mustSurvive({ source, sentAt, acknowledgedAt }: SentEvent): boolean {
    if (acknowledgedAt === null) return false;
    return source === "outbox" ||
      !this.lostTails.some(({ from, to }) => acknowledgedAt >= from && sentAt <= to);
  }

  /** How many deliveries have not arrived, of the events that were sent by then and must survive. */
  outstanding(sentBy: number): number {
    return this.events.filter((event) => event.sentAt <= sentBy && this.mustSurvive(event))
      .reduce((sum, event) => sum + ENDPOINTS.filter((endpoint) => !hasArrived(event, endpoint)).length, 0);
  }
}
