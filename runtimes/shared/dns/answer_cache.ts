/**
 * Keeps a name's addresses for their TTL, and lets concurrent lookups of a name share one. It holds no verdict: the
 * guard checks the addresses in every attempt, and the socket is pinned to one of them (D3). Failures are not kept.
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { Addresses } from "../../../lib/runtime/ports.ts";

export const MAX_DNS_TTL_MS = 30 * SECOND_MS;
/** Addresses are counted instead of names, because a name's owner chooses how many it has. */
const MAX_KEPT_ADDRESSES = 32_768;

export interface TimedAddresses {
  addresses: Addresses;
  /** 0: they must not be kept. */
  ttlMs: number;
}

/** @param clock monotonic ms @returns a lookup whose results are shared, so callers must not change them */
export function cacheAnswers(
  lookUp: (host: string) => Promise<TimedAddresses>,
  clock: () => number,
): (host: string) => Promise<Addresses> {
  const pending = new Map<string, Promise<Addresses>>();
  const kept = makeLru<string, { addresses: Addresses; until: number }>(
    MAX_KEPT_ADDRESSES,
    ({ addresses }) => 1 + addresses.a.length + addresses.aaaa.length,
  );
  return (host) => {
    const now = clock(), known = kept.get(host);
    if (known !== undefined && now < known.until) return Promise.resolve(known.addresses);
    const lookup = pending.get(host) ?? lookUp(host).then(({ addresses, ttlMs }) => {
      if (ttlMs > 0) kept.set(host, { addresses, until: now + Math.min(ttlMs, MAX_DNS_TTL_MS) });
      return addresses;
    }).finally(() => pending.delete(host));
    pending.set(host, lookup);
    return lookup;
  };
}
