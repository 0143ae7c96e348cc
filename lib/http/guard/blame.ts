/** Whose fault it is when no address of a host takes a connection (D4). */
import { MINUTE_MS } from "../../limits.ts";
import { makeLru } from "../../lru.ts";
import { isOurCode } from "../outcome.ts";
import { MAX_REMEMBERED_HOSTS } from "../own_faults.ts";
import type { DialFailure, Unreached } from "./fallback.ts";

/** How long at most a host without any route counts as an outage of our network. */
export const NO_ROUTE_GRACE_MS = 60 * MINUTE_MS;
const NO_ROUTE = new Set(["ENETUNREACH", "ENETDOWN", "EAFNOSUPPORT"]);
/**
 * Codes that can differ from one address to the next. Over IPv4 they are ours: no free port, a local firewall. Over
 * IPv6 they are also what a machine without IPv6 gets, and what a remote router can cause. An egress proxy's rules
 * are such a firewall.
 */
const BY_ADDRESS = new Set(["EADDRNOTAVAIL", "EACCES", "EPERM", "proxy_denied"]);

export const isIpv6 = (address: string): boolean => address.includes(":");

/** Whether it is a fault of ours that any other address would meet, too. */
export const endsFallback = ({ detail }: DialFailure): boolean =>
  isOurCode(detail) && !BY_ADDRESS.has(detail);

export const hasNoRoute = ({ address, result: { detail } }: Unreached): boolean =>
  NO_ROUTE.has(detail) || isIpv6(address) && BY_ADDRESS.has(detail);

/**
 * The failure that stands for the attempt, the first of the highest rank. A missing route ranks lowest: most machines
 * lack one family, and the other one tells what is wrong.
 */
export function decisive(unreached: readonly Unreached[]): Unreached {
  return unreached.reduce((best, one) => rank(one) > rank(best) ? one : best);
}

function rank(one: Unreached): number {
  const { result } = one;
  if (hasNoRoute(one)) return 0;
  if (endsFallback(result)) return 4;
  if (isOurCode(result.detail)) return 1;
  return result.error === "tls" ? 3 : 2;
}

/**
 * Tells a network outage of ours from a host that this machine can never reach, such as an IPv6-only one from a
 * machine without IPv6. The first is free. The second is charged, or it would be retried for ever.
 */
export class RouteOutages {
  /** Since when a host has had no route, and how many connections had been made by then. */
  readonly #hosts = makeLru<string, { since: number; connections: number }>(MAX_REMEMBERED_HOSTS);
  #connections = 0;
  #hasIpv6 = false;
  /** When an attempt was last excused, unless something has connected since. */
  #excusedAt = -Infinity;

  /** @param clock monotonic ms */
  constructor(readonly clock: () => number) {}

  connected(host: string, address: string): void {
    this.#connections++;
    this.#excusedAt = -Infinity;
    this.#hasIpv6 ||= isIpv6(address);
    if (this.#hosts.size > 0) this.#hosts.delete(host);
  }

  /**
   * Asked when there is no route to any address. It is ours until another host connects, and for `NO_ROUTE_GRACE_MS`
   * at most. IPv6 alone counts only where it has worked.
   */
  isOurs(host: string, unreached: readonly Unreached[]): boolean {
    if (!this.#hasIpv6 && unreached.every(({ address }) => isIpv6(address))) return false;
    const now = this.clock(),
      outage = this.#hosts.get(host) ?? { since: now, connections: this.#connections };
    this.#hosts.set(host, outage);
    const ours = outage.connections === this.#connections && now - outage.since < NO_ROUTE_GRACE_MS;
    if (ours) this.#excusedAt = now;
    return ours;
  }

  /** Whether an attempt was excused within the last `ms`, and nothing has connected since. */
  lasts(ms: number): boolean {
    return this.clock() - this.#excusedAt < ms;
  }
}
