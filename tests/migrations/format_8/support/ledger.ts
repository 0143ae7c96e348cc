/** Accounts for every event of a test, each of which has one endpoint. It keeps digests, so that 200,000 fit in memory. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { order } from "../../../../bench/standard/order.ts";
import { TYPE } from "../../../e2e/process/support/api.ts";
import type { Receiver } from "../../../e2e/process/support/receiver.ts";

export interface SentEvent {
  tenant: string;
  owner: string;
  type: string;
  data: { n: string };
}

interface Entry {
  data: string;
  /** As the producer or the receiver first saw it. */
  id?: string;
  envelope?: string;
}

const OWNERS = 50;
const digest = (text: string): string => createHash("sha256").update(text).digest("base64");

export class Ledger {
  readonly #entries: Entry[] = [];
  readonly #undelivered: Set<string> = new Set();

  constructor(readonly receiver: Receiver) {}

  /** A new order, which must arrive. @param items 4 make about 1 KB */
  create(tenant: string, items: number = 4): SentEvent {
    const n = this.#entries.length, data = { ...order(n, items), n: String(n) };
    this.#entries.push({ data: digest(JSON.stringify(data)) });
    this.#undelivered.add(data.n);
    return { tenant, owner: `customer-${n % OWNERS}`, type: TYPE, data };
  }

  /** Notes the id that a producer or a receiver got for an event. */
  identify({ data: { n } }: Pick<SentEvent, "data">, id: string): void {
    assert.equal(id, this.#entries[Number(n)]!.id ??= id, `O4: order ${n} became two events`);
  }

  /** Checks what has arrived since the last call. @returns how many events no receiver has accepted yet */
  countUndelivered(): number {
    for (const { id, body, status, error } of this.receiver.arrivals.splice(0)) {
      const { data } = JSON.parse(body), entry = this.#entries[Number(data.n)]!, envelope = digest(body);
      assert.equal(error, null, `the signature of ${id}`);
      this.identify({ data }, id);
      assert.equal(digest(JSON.stringify(data)), entry.data, `the data of ${id}`);
      assert.equal(envelope, entry.envelope ??= envelope, `O3: each attempt of ${id} has the same bytes`);
      if (status < 300) this.#undelivered.delete(data.n);
    }
    return this.#undelivered.size;
  }

  assertAllDelivered(): void {
    const count = this.countUndelivered(),
      some = [...this.#undelivered].slice(0, 5).map((n) => `${n} ${this.#entries[Number(n)]!.id}`);
    assert.equal(count, 0, `J1: ${count} of ${this.#entries.length} events did not arrive, such as ${some}`);
  }
}
