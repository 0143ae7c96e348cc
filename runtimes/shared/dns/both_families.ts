/**
 * Asks for A and AAAA at once. When one has addresses, the other gets little more time (RFC 8305 §3), because some name
 * servers drop AAAA queries. An address that comes later is not dialled before the guard has checked it (D3).
 *
 * A name whose late family did have addresses is waited for in full from then on, so that the guard sees all of them.
 */
import { MAX_REMEMBERED_HOSTS } from "../../../lib/http/own_faults.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { type Reply, SILENT } from "./stub_resolver.ts";

export type Family = "A" | "AAAA";

export interface Replies<R extends Reply = Reply> {
  a: R | Reply;
  aaaa: R | Reply;
  /** Present when one family was not waited for: both, once its query has ended. */
  complete?: Promise<[a: Reply, aaaa: Reply]>;
}

/** How long a look-up that has IPv4 addresses still waits for IPv6 addresses. */
export const DNS_WAIT_FOR_AAAA_MS = 250;
/** The reverse. It covers one lost query, since many machines have no IPv6. */
const DNS_WAIT_FOR_A_MS = 1_250;
/** Each holds sockets. Beyond this number lookups wait in full. */
const MAX_LATE_QUERIES = 128;

export class BothFamilies<R extends Reply> {
  /** Queries that outlast their lookup, by type and name. The next lookups share them. */
  readonly #late = new Map<string, Promise<R>>();
  readonly #slowNames = makeLru<string, true>(MAX_REMEMBERED_HOSTS);

  constructor(readonly timers: Timers) {}

  /** @param query never rejects */
  async ask(name: string, query: (type: Family) => Promise<R>): Promise<Replies<R>> {
    const start = (type: Family) => this.#late.get(`${type} ${name}`) ?? query(type);
    const a = start("A"), aaaa = start("AAAA");
    const [first, isA] = await Promise.race([
      a.then((reply) => [reply, true] as const),
      aaaa.then((reply) => [reply, false] as const),
    ]);
    const other = isA ? aaaa : a, key = `${isA ? "AAAA" : "A"} ${name}`;
    const hasRoom = this.#late.size < MAX_LATE_QUERIES || this.#late.has(key);
    const second = first.records.length > 0 && hasRoom && !this.#slowNames.get(name)
      ? await inTime<R | null>(other, isA ? DNS_WAIT_FOR_AAAA_MS : DNS_WAIT_FOR_A_MS, null, this.timers)
      : await other;
    const replies = isA ? { a: first, aaaa: second ?? SILENT } : { a: second ?? SILENT, aaaa: first };
    if (second !== null) {
      if (second.code === "silent") this.#slowNames.delete(name);
      return replies;
    }
    this.#late.set(key, other);
    void other.then(({ records }) => {
      this.#late.delete(key);
      if (records.length > 0) this.#slowNames.set(name, true);
    });
    return { ...replies, complete: Promise.all([a, aaaa]) };
  }
}
