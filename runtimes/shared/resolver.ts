/**
 * The `Resolver` on a runtime's DNS queries: A and AAAA of a name. Nothing is cached, because a cached address would
 * not have been checked in this attempt (D3). A failure is classified by whose fault it is (`DnsFailure`, D4).
 */
import { DnsFailure } from "../../lib/http/dns_failure.ts";
import { DNS_PROBE_MS, DNS_TIMEOUT_MS } from "../../lib/limits.ts";
import type { Addresses, Resolver } from "../../lib/runtime/ports.ts";

export type RecordType = "A" | "AAAA" | "NS";

/**
 * One DNS query for a rooted name. A response without records is an empty list, whatever its code: NXDOMAIN, NODATA,
 * SERVFAIL, REFUSED. It rejects if there is no response within `ms`, with a `DnsFailure` if it knows whose fault that is.
 */
export type Query = (name: string, type: RecordType, ms: number) => Promise<string[]>;

/** After a query without a response, the resolver is asked for the root's servers. Any response puts the fault on the name. */
export function resolverOn(query: Query): Resolver {
  let probing: Promise<boolean> | null = null;
  /** One probe for all lookups that fail together. */
  const resolverResponds = (): Promise<boolean> =>
    probing ??= query(".", "NS", DNS_PROBE_MS).then(() => true, () => false).finally(() => probing = null);

  return {
    async resolve(host): Promise<Addresses> {
      // Rooted, so that no search domain of this machine is tried in its place.
      const name = host.endsWith(".") ? host : host + ".";
      const both = [query(name, "A", DNS_TIMEOUT_MS), query(name, "AAAA", DNS_TIMEOUT_MS)] as const;
      try {
        const [a, aaaa] = await Promise.all(both);
        return { a, aaaa };
      } catch (error) {
        await Promise.allSettled(both);
        if (error instanceof DnsFailure) throw error;
        throw await resolverResponds()
          ? new DnsFailure("name", "the name's servers do not answer")
          : new DnsFailure("ours", "no resolver answers");
      }
    },
  };
}
