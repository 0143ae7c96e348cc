/** What endpoints, partners and events looked like at which time, from their commits. The model's memory. */
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import type { EventRow } from "../../lib/store/rows/events.ts";
import type { PartnerRow } from "../../lib/store/rows/tenants.ts";
import { matches, type Seen } from "./match.ts";

export interface Version<T> {
  /** When it became durable, monotonic ms. */
  from: number;
  row: T;
}

export class History<T> {
  readonly versions: Version<T>[] = [];

  add(from: number, row: T): void {
    this.versions.push({ from, row });
  }

  get now(): T {
    return this.versions.at(-1)!.row;
  }

  /** The rows that held at some moment of [from, to]. */
  during(from: number, to: number): T[] {
    return this.versions.filter(({ from: began }, i) =>
      began <= to && (this.versions[i + 1]?.from ?? Infinity) >= from
    )
      .map(({ row }) => row);
  }
}

export interface EventRecord extends Seen {
  key: string;
  id: string;
  kind: EventRow["kind"];
  owner: string;
  seq: number | null;
  at: number;
  body: Uint8Array;
  committed: number;
  /** When its commit was asked for. The hot path reads the endpoints at the same time. */
  asked: number;
  erased: boolean;
  /** When a failover lost it, monotonic ms. */
  lostAt?: number;
  /** The event that had this id before: an emitted event keeps its id when it comes again after a failover. */
  earlier?: EventRecord | undefined;
}

export type EndpointHistory = History<EndpointRow>;
export type PartnerHistory = History<PartnerRow>;

/**
 * Whether the endpoint matched all the time from when the event's commit was asked for to `until`. Then it has
 * a delivery, or has missed the event.
 */
export function matchedThroughout(event: EventRecord, endpoint: EndpointHistory, until: number): boolean {
  const first = endpoint.versions[0]!;
  // Within one millisecond nobody can tell which was first.
  if (first.from >= event.asked || first.row.created_at > event.at) return false;
  return endpoint.during(event.asked, until).every((row) => matches(event, row));
}

/** The same bytes in the same order. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
