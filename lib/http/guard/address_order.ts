/**
 * The order in which an attempt dials a host's addresses: as DNS lists them, alternating between the families, IPv4
 * first. It remembers failures by origin. It only sorts the addresses that it is given, and never adds one (D3).
 */
import { MINUTE_MS } from "../../limits.ts";
import { makeLru } from "../../lru.ts";
import type { Addresses } from "../../runtime/ports.ts";
import { MAX_REMEMBERED_HOSTS } from "../own_faults.ts";
import { endsFallback, isIpv6 } from "./blame.ts";
import type { Dialled } from "./fallback.ts";

interface Failure {
  address: string;
  at: number;
  /** It took no connection. Otherwise it took the request, and failed then. */
  unreached: boolean;
}

export const MAX_ADDRESSES_PER_ATTEMPT = 8;
/** How long an address that took no connection is dialled last. */
export const ADDRESS_PENALTY_MS = 10 * MINUTE_MS;
/** Where the allowed target `localhost` is, without DNS. */
export const LOCALHOST: Addresses = { a: ["127.0.0.1"], aaaa: ["::1"] };

const MAX_FAILURES_PER_ORIGIN = 4 * MAX_ADDRESSES_PER_ATTEMPT;

export class AddressOrder {
  /** The last failure of each address, oldest first. */
  readonly #failures = makeLru<string, Failure[]>(MAX_REMEMBERED_HOSTS * 8, (failures) => failures.length);

  /** @param clock monotonic ms */
  constructor(readonly clock: () => number) {}

  /**
   * An address that recently took no connection comes last. One whose request failed only moves behind the others of
   * its family: a 500 must not move a receiver to IPv6, from where its allowlist may not know us.
   */
  of(origin: string, { a, aaaa }: Addresses): string[] {
    const failures = this.#failures.get(origin);
    if (failures === undefined) return interleave(a, aaaa).slice(0, MAX_ADDRESSES_PER_ATTEMPT);
    const places = new Map(failures.map(({ address }, i) => [address, i]));
    const byLastFailure = (x: string, y: string): number => (places.get(x) ?? -1) - (places.get(y) ?? -1);
    const down = new Set(
      failures.filter((one) => one.unreached && this.#isRecent(one)).map(({ address }) => address),
    );
    const part = (isDown: boolean): string[] => {
      const sorted = (family: string[]) =>
        family.filter((one) => down.has(one) === isDown).sort(byLastFailure);
      return interleave(sorted(a), sorted(aaaa));
    };
    return [...part(false), ...part(true)].slice(0, MAX_ADDRESSES_PER_ATTEMPT);
  }

  learn(origin: string, { used, unreached }: Dialled): void {
    for (const { address, result } of unreached) {
      if (!endsFallback(result)) this.#failed(origin, address, true);
    }
    if (used === null) return;
    const { address, result } = used;
    if (result.kind === "response" && result.status < 400) this.#succeeded(origin, address);
    else this.#failed(origin, address, false);
  }

  #failed(origin: string, address: string, unreached: boolean): void {
    const others = this.#failures.get(origin)?.filter((one) => one.address !== address) ?? [];
    // IPv6 did not help, so IPv4 gets another chance at once.
    if (!unreached && isIpv6(address)) { for (const one of others) one.unreached &&= isIpv6(one.address); }
    const failures = [...others, { address, at: this.clock(), unreached }];
    this.#failures.set(origin, failures.slice(-MAX_FAILURES_PER_ORIGIN));
  }

  /** Only a success lets old failures expire. So retries that lie hours apart still take the addresses in turn. */
  #succeeded(origin: string, address: string): void {
    const failures = this.#failures.get(origin);
    if (failures === undefined) return;
    const kept = failures.filter((one) => one.address !== address && this.#isRecent(one));
    if (kept.length === 0) this.#failures.delete(origin);
    else if (kept.length < failures.length) this.#failures.set(origin, kept);
  }

  #isRecent({ at }: Failure): boolean {
    return this.clock() - at < ADDRESS_PENALTY_MS;
  }
}

export function interleave(first: readonly string[], second: readonly string[]): string[] {
  const both: string[] = [];
  for (let i = 0; i < first.length || i < second.length; i++) {
    if (i < first.length) both.push(first[i]!);
    if (i < second.length) both.push(second[i]!);
  }
  return both;
}
