/** What a relay needs of the service, in its own process or over HTTP. `actors/ingest/receipts.ts` explains receipts. */
import type { Refusal } from "./events.ts";
import type { Receipt } from "./session.ts";

/** Asks for a receipt. */
export interface ReceiptRequest {
  /** The receipt of the previous turn. Null starts a new chain. */
  after: string | null;
  issued(receipt: Receipt): void;
  /** Further events may follow in this turn. A service in the relay's process then calls this instead of `issued`. */
  deferred?: ((receipt: DeferredReceipt) => void) | undefined;
  /** What `deferred` got for the turn's earlier events. */
  continues?: DeferredReceipt | undefined;
}

export interface DeferredReceipt {
  /** Covers all events of the turn. Undefined: none was accepted. @throws StaleReceipt */
  issue(): Promise<Receipt | undefined>;
}

/** A page of the log of withdrawals (`withdrawals.ts`). */
export interface Withdrawn {
  /** Asks for the next page. */
  cursor: number;
  hasMore: boolean;
  /** The ids of deleted tenants. */
  tenants: string[];
  /** Erased and cancelled events: each one's tenant, and the digest of its tenant, its `event_id` and its owner. */
  events: { tenant: string; digest: string }[];
}

export interface ReceiptCheck {
  /** The newest receipts of the chain that the store has. The checked receipt is among them unless events were lost. */
  surviving: string[];
  /** Those of the given tenants that have been deleted. */
  deletedTenants: string[];
  /** How long the outbox keeps the copy of an event that the store has. */
  keepMs: number;
  withdrawn?: Withdrawn | undefined;
}

export interface RelayService {
  /**
   * Takes events in order, as `POST /v1/events/batch` does with `in_order`. Each is an element of `events`, as JSON.
   * Null: it is taken. @throws StaleReceipt, or another error when the service takes nothing now. All is sent again then.
   * @param emittedAt for each event, in Unix ms. With it an event has the same id each time that it is sent.
   */
  send(events: string[], receipt?: ReceiptRequest, emittedAt?: number[]): Promise<(Refusal | null)[]>;
  /** Without it, the relay asks for no receipts. @param withdrawnAfter the `cursor` of the last page of withdrawals */
  check?(receipt: string, tenants: readonly string[], withdrawnAfter?: number): Promise<ReceiptCheck>;
}

/** The store lacks events that it had accepted, or another relay has moved on. The turn must be repeated. */
export class StaleReceipt extends Error {
  override name = "StaleReceipt";
}
