/**
 * What the endpoints of the platform and of a partner hold of a deleted tenant: kept requests and responses, marks of
 * missed events, and its owners' lines. Their attempts stay, since those hold ids and codes alone (P1).
 */
import type { EndpointId, EventKey, PartnerId } from "../../../lib/ids.ts";
import { type KvKey, type Prefix, within } from "../../../lib/store/key.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { ownerName } from "../../../lib/store/orders.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { scopeNamed } from "../../../lib/store/rows/tenants.ts";
import { dissolve } from "../../delivery/order/tend.ts";
import type { PurgeDeps } from "./progress.ts";

const PAGE = 50;
const KEY_CHARS = 26;

export class WiderEndpoints {
  private constructor(
    readonly d: PurgeDeps,
    /** Families that have rows, each keyed by event. */
    readonly families: readonly Prefix<unknown>[],
    /** The orders that have lines. */
    readonly orders: readonly { endpoint: EndpointId; order: number }[],
  ) {}

  /** @param deleted those that are in no index any more */
  static async of(d: PurgeDeps, partner: PartnerId | null, deleted: EndpointId[]): Promise<WiderEndpoints> {
    const endpoints = new Set(deleted);
    for (const scope of ["platform" as const, ...partner === null ? [] : [partner]].map(scopeNamed)) {
      for await (const { key } of d.kv.list({ prefix: endpointKeys.endpointsOfScope(scope) })) {
        endpoints.add(key.at(-1) as EndpointId);
      }
    }
    const families: Prefix<unknown>[] = [], orders: { endpoint: EndpointId; order: number }[] = [];
    for (const endpoint of endpoints) {
      for (const family of [attemptKeys.exchangesOf(endpoint), recoveryKeys.missedOf(endpoint)]) {
        if (await firstKey(d.kv, family, "") !== null) families.push(family);
      }
      for (let order = 0;;) {
        const line = await firstKey(d.kv, orderKeys.linesOf(endpoint), order + 1);
        if (line === null) break;
        orders.push({ endpoint, order: order = line[2] as number });
      }
    }
    return new WiderEndpoints(d, families, orders);
  }

  /** A merge join that skips ahead on both sides, so it reads little more than the shorter one. */
  async *rowsOfEvents(events: readonly EventKey[]): AsyncGenerator<KvKey[]> {
    const wanted = new Set<string>(events), sorted = events.toSorted();
    for (const family of this.families) {
      const end = within(family, sorted.at(-1)! + "~");
      for (let from: string | undefined = sorted[0]; from !== undefined;) {
        const range = this.d.kv.list({ start: within(family, from), end }, { limit: PAGE, batchSize: PAGE });
        const positions: string[] = await Array.fromAsync(range, ({ key }) => key.at(-1) as string);
        yield positions.filter((at) => wanted.has(at.slice(0, KEY_CHARS))).map((at) => within(family, at));
        if (positions.length < PAGE) break;
        const last = positions.at(-1)!;
        from = wanted.has(last.slice(0, KEY_CHARS)) ? last + " " : sorted.find((event) => event > last);
      }
    }
  }

  /** Releases what waits in the owners' lines, which then ends without its event. @param isFinal the lines go, too */
  async *linesOf(owners: readonly OwnerRef[], isFinal: boolean): AsyncGenerator<KvKey[]> {
    for (const order of this.orders) {
      const lines = owners.map((owner) => ({ ...order, owner: ownerName(owner) }));
      const rows = await getAll(this.d.kv, lines.map(orderKeys.line));
      for (const [i, { value }] of rows.entries()) {
        if (value?.head !== undefined) await dissolve(lines[i]!, this.d, this.d.stopping);
      }
      if (this.d.stopping()) yield []; // the caller ends here, before a line that still has places is removed
      yield isFinal ? rows.flatMap(({ key, value }) => value === null ? [] : [key]) : [];
    }
  }
}

async function firstKey(kv: Kv, prefix: Prefix<unknown>, from: string | number): Promise<KvKey | null> {
  const { value } = await kv.list({ prefix, start: within(prefix, from) }, { limit: 1 }).next();
  return value?.key ?? null;
}
