/** Compares the ledger with the events in the store at the end of a drill. Pure. */
import { ENDPOINTS, type Ledger, type SentEvent } from "./ledger.ts";

export interface StoredEvent {
  /** `SentEvent.n` */
  n: number;
  id: string;
  sequence: number;
}

export interface Violation {
  /** Follows "the event". */
  problem: string;
  event: SentEvent;
  /** Its id, if it is in the store. */
  id: string | undefined;
}

export interface Accounts {
  violations: Violation[];
  /** Acknowledged, and not in the store. */
  lost: SentEvent[];
}

export function account(ledger: Ledger, stored: readonly StoredEvent[]): Accounts {
  const copies = Map.groupBy(stored, ({ n }) => n), violations: Violation[] = [];
  const rowOf = ({ n }: SentEvent): StoredEvent | undefined => copies.get(n)?.[0];
  const report = (event: SentEvent, problem: string) =>
    violations.push({ problem, event, id: rowOf(event)?.id });

  const lost = ledger.events.filter((event) => event.acknowledgedAt !== null && !copies.has(event.n));
  for (const event of lost.filter((event) => ledger.mustSurvive(event))) {
    report(
      event,
      event.source === "outbox" ? "was emitted and is not in the store" : "was lost outside a lost tail",
    );
  }

  const surviving = ledger.events.filter(({ n }) => copies.has(n));
  for (const event of surviving) {
    if (copies.get(event.n)!.length > 1) report(event, "is in the store twice");
    for (const endpoint of ENDPOINTS) {
      if (event.deliveries[endpoint]?.ids.has(rowOf(event)!.id)) continue;
      report(event, `did not arrive at the ${endpoint} endpoint`);
    }
  }

  for (const events of Map.groupBy(surviving, ({ owner }) => owner).values()) {
    // A call that the client gave up may commit after the owner's next one, so only its sequence orders it.
    for (
      const [earlier, later] of neighbours(events.filter(({ acknowledgedAt }) => acknowledgedAt !== null))
    ) {
      if (rowOf(later)!.sequence <= rowOf(earlier)!.sequence) report(later, "has a sequence out of order");
    }
    for (
      const [earlier, later] of neighbours(events.toSorted((a, b) => rowOf(a)!.sequence - rowOf(b)!.sequence))
    ) {
      if (overtook(later, earlier)) report(later, "first arrived out of order");
    }
  }
  return { violations, lost };
}

const neighbours = <T>(items: T[]): [T, T][] => items.slice(1).map((item, i) => [items[i]!, item]);

/** Q1: not even a request that fails may come before the previous event has succeeded. */
const overtook = (later: SentEvent, earlier: SentEvent): boolean =>
  (later.deliveries.ordered?.firstRequest ?? Infinity) <
    (earlier.deliveries.ordered?.firstSuccess ?? Infinity);
