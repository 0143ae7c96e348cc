/**
 * Receipts show a relay that the store has lost its last commits, as in an asynchronous failover or a restore.
 *
 * Each turn of a relay presents the receipt of the turn before, and gets the next one. One row holds the end of that chain:
 *
 *   ["outbox_receipts", "01K6…A"]   { after: "01K6…A.01K6…F", issued: ["01K6…A.01K6…G"] }
 *
 * The row is written after the turn's events, so a store that has the receipt has the events. Every commit of the next turn
 * checks the row (a fencing token), so no newer event overtakes one that was lost.
 */
import { ApiError, invariant } from "../../lib/errors.ts";
import type { GivenId, Ids, TenantId } from "../../lib/ids.ts";
import type { JsonText } from "../../lib/json/json.ts";
import { DEFAULT_RETAINED_MS, MAX_RETAINED_MS } from "../../lib/postgres/outbox_retention.ts";
import type { Committer } from "../../lib/store/commit/committer.ts";
import type { Key } from "../../lib/store/key.ts";
import { getAll, type Kv, type KvEntryMaybe, setRow } from "../../lib/store/kv.ts";
import { type EventAlias, eventKeys } from "../../lib/store/rows/events.ts";
import { outboxKeys, RECEIPTS_KEPT_MS, type ReceiptsRow } from "../../lib/store/rows/outboxes.ts";
import { isNobody } from "../../lib/store/rows/owners.ts";
import { deletionKeys } from "../../lib/store/rows/tenants.ts";
import {
  type DeferredReceipt,
  type ReceiptCheck,
  type ReceiptRequest,
  StaleReceipt,
  type Withdrawn,
} from "../outbox/relay/service.ts";
import type { Receipt } from "../outbox/relay/session.ts";
import { readWithdrawals } from "../outbox/relay/withdrawals.ts";
import { acceptEvents, type Checkpoints, type IngestDeps, type IngestRequest } from "./accept_events.ts";
import type { AcceptedEvent, IngestResult } from "./append_events.ts";
import { nameOf } from "./event_groups.ts";

invariant(MAX_RETAINED_MS < RECEIPTS_KEPT_MS, "a receipt outlives the events that are retained under it");

/** Tries of one turn whose receipts stay valid. */
const MAX_ISSUED = 16;

export interface ReceiptDeps extends IngestDeps {
  committer: Committer;
  ids: Ids;
}

const chainOf = (receipt: string): string => receipt.split(".")[0]!;

const receiptsIn = (row: ReceiptsRow | null): string[] =>
  row === null ? [] : row.after === null ? row.issued : [row.after, ...row.issued];

const isAccepted = (result: IngestResult): result is AcceptedEvent => !(result instanceof ApiError);

interface CheckOptions {
  /** `PM_OUTBOX_KEEP_MINUTES`, in ms. */
  keepMs?: number | undefined;
  /** See `RelayService.check`. */
  withdrawnAfter?: number | undefined;
}

export async function checkReceipt(
  kv: Kv,
  receipt: string,
  tenants: readonly string[],
  { keepMs = DEFAULT_RETAINED_MS, withdrawnAfter }: CheckOptions = {},
): Promise<ReceiptCheck & { withdrawn: Withdrawn }> {
  const [{ value }, withdrawn] = await Promise.all([
    kv.get(outboxKeys.receipts(chainOf(receipt))),
    readWithdrawals(kv, withdrawnAfter),
  ]);
  const deletions = await getAll(kv, tenants.map((id) => deletionKeys.deletion(id as TenantId)));
  return {
    surviving: receiptsIn(value),
    deletedTenants: tenants.filter((_, i) => deletions[i]!.value !== null),
    keepMs,
    withdrawn,
  };
}

/** As `acceptEvents`, and issues a receipt if one is asked for and an event is accepted. @throws StaleReceipt */
export async function acceptWithReceipt(
  d: ReceiptDeps,
  request: IngestRequest,
  events: readonly JsonText[],
  receipt: ReceiptRequest | undefined,
): Promise<IngestResult[]> {
  if (receipt === undefined) return await acceptEvents(d, request, events);
  const { after, continues } = receipt;
  const turn = continues instanceof FencedTurn ? continues : new FencedTurn(d, after);
  if (turn !== continues && after !== null) await turn.readFence();
  const results = await acceptEvents(d, { ...request, checkpoints: turn }, events);
  for (const result of results) turn.tenants.push(isAccepted(result) ? result.tenant : null);
  if (receipt.deferred !== undefined) receipt.deferred(turn);
  else {
    const issued = await turn.issue();
    if (issued !== undefined) receipt.issued(issued);
  }
  return results;
}

/** The commits of one turn. The store may also fail over between two of them. */
class FencedTurn implements Checkpoints, DeferredReceipt {
  /** See `Receipt`. */
  readonly tenants: Receipt["tenants"] = [];
  readonly #chain: string;
  readonly #key: Key<ReceiptsRow>;
  #fence: Pick<KvEntryMaybe<ReceiptsRow>, "value" | "versionstamp"> = { value: null, versionstamp: null };
  /** By owner, its last event in this turn so far. */
  readonly #last = new Map<string, GivenId>();
  /** Rows that exist only if the turn's commits do, by versionstamp: one row proves its whole commit. */
  readonly #proofs = new Map<string | AcceptedEvent, Key<EventAlias>>();

  constructor(readonly d: ReceiptDeps, readonly after: string | null) {
    this.#chain = after === null ? d.ids.ulid() : chainOf(after);
    this.#key = outboxKeys.receipts(this.#chain);
  }

  async readFence(): Promise<void> {
    const entry = await this.d.kv.get(this.#key);
    if (this.after !== null && !receiptsIn(entry.value).includes(this.after)) throw new StaleReceipt();
    this.#fence = entry;
  }

  /** A repeated turn finds its events by their ids. */
  earlier(): Promise<never[]> {
    return Promise.resolve([]);
  }

  readonly run: Checkpoints["run"] = async (owner, command) => {
    const previous = this.#last.get(nameOf(owner));
    let runs = 0, commit: string | undefined;
    const results = await this.d.owners.run(owner, async (tx) => {
      if (runs++ > 0) await this.readFence();
      if (previous !== undefined && await tx.appendedAs(previous) === null) throw new StaleReceipt();
      tx.check({ key: this.#key, versionstamp: this.#fence.versionstamp });
      tx.onCommit((versionstamp) => commit = versionstamp);
      return await command(tx);
    });
    const accepted = results.filter(isAccepted), fresh = accepted.findLast(({ duplicate }) => !duplicate);
    // New events share one commit. Each duplicate may come from another.
    for (const event of accepted) {
      if (event.event_id === null || !event.duplicate && event !== fresh) continue;
      this.#proofs.set(
        event.duplicate ? event : commit ?? event,
        eventKeys.eventAlias(event.event_id, owner),
      );
    }
    const last = (fresh ?? accepted.at(-1))?.event_id;
    if (last && !isNobody(owner)) this.#last.set(nameOf(owner), last);
    return results;
  };

  /** Writes the next receipt, and then makes sure that the store which took it has the turn's events. */
  async issue(): Promise<Receipt | undefined> {
    if (this.tenants.every((tenant) => tenant === null)) return undefined;
    const { d, after } = this, key = this.#key, id = `${this.#chain}.${d.ids.ulid()}`;
    for (let tries = 1;; tries++) {
      const { value, versionstamp } = this.#fence;
      const issued = [...value?.after === after ? value.issued : [], id].slice(-MAX_ISSUED);
      const writes = [setRow(key, { after, issued }, { expireIn: RECEIPTS_KEPT_MS })];
      if ((await d.committer.commit({ checks: [{ key, versionstamp }], writes })).ok) break;
      if (tries === MAX_ISSUED) throw new StaleReceipt();
      await this.readFence();
    }
    if ((await getAll(d.kv, [...this.#proofs.values()])).some(({ value }) => value === null)) {
      throw new StaleReceipt();
    }
    return { id, tenants: this.tenants };
  }
}
