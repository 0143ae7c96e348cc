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
/** An answer whose addresses fail is still kept until it is this old. */
export const MIN_DNS_AGE_MS = SECOND_MS;
/** Further failing answers keep their TTL, so that an outage of many receivers does not flood the resolver. */
export const MAX_FORGOTTEN_PER_SECOND = 20;

export interface TimedAddresses {
  addresses: Addresses;
  /** 0: they must not be kept. */
  ttlMs: number;
}

export interface AnswerCache {
  /** Its results are shared, so callers must not change them. */
  resolve(host: string): Promise<Addresses>;
  forget(host: string): void;
}

/** @param clock monotonic ms */
export function cacheAnswers(
  lookUp: (host: string) => Promise<TimedAddresses>,
  clock: () => number,
): AnswerCache {
  const pending = new Map<string, Promise<Addresses>>();
  const kept = makeLru<string, { addresses: Addresses; since: number; until: number }>(
    MAX_KEPT_ADDRESSES,
    ({ addresses }) => 1 + addresses.a.length + addresses.aaaa.length,
  );
  let budget = { until: -Infinity, left: 0 };

  function forget(host: string): void {
    const now = clock(), known = kept.get(host);
    if (known === undefined || known.until <= Math.max(now, known.since + MIN_DNS_AGE_MS)) return;
    if (now >= budget.until) budget = { until: now + SECOND_MS, left: MAX_FORGOTTEN_PER_SECOND };
    if (budget.left-- > 0) known.until = known.since + MIN_DNS_AGE_MS;
  }

  function resolve(host: string): Promise<Addresses> {
    const now = clock(), known = kept.get(host);
    if (known !== undefined && now < known.until) return Promise.resolve(known.addresses);
    const lookup = pending.get(host) ?? lookUp(host).then(({ addresses, ttlMs }) => {
      if (ttlMs > 0) kept.set(host, { addresses, since: now, until: now + Math.min(ttlMs, MAX_DNS_TTL_MS) });
      return addresses;
    }).finally(() => pending.delete(host));
    pending.set(host, lookup);
    return lookup;
  }

  return { resolve, forget };
}
