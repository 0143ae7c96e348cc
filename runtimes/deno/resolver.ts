/**
 * The `Resolver` on `Deno.resolveDns`: A and AAAA of a name, asked anew every time, for a cached answer would not have been
 * judged in this attempt. What goes wrong is sorted by whose fault it is (`DnsFailure`).
 */
import { DnsFailure } from "../../lib/http/dns_failure.ts";
import { DNS_PROBE_MS, DNS_TIMEOUT_MS } from "../../lib/limits.ts";
import type { Addresses, Resolver, Timers } from "../../lib/runtime/ports.ts";

export interface ResolverOptions {
  resolveDns: typeof Deno.resolveDns;
  timers: Timers;
  /** Absent: the system's resolvers. */
  nameServer?: { ipAddr: string; port?: number };
}

type Query = (name: string, type: "A" | "AAAA" | "NS", ms: number) => Promise<string[]>;

/**
 * The platform says NotFound when a resolver answers without records, whatever its code: no such name, no such records, or
 * SERVFAIL for that name. All of them are two empty lists, which the guard refuses. What never answers throws or hangs:
 * then the resolver itself is asked for the root's servers, and any answer at all puts the fault on the name.
 */
export function makeResolver(options: ResolverOptions): Resolver {
  const query = makeQuery(options);
  let probing: Promise<boolean> | null = null;
  /** One question for all look-ups that fail together. */
  const resolverAnswers = () =>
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
        if (error instanceof Deno.errors.NotCapable) throw new DnsFailure("ours", "no permission for DNS");
        const fault = await resolverAnswers() ? "name" : "ours";
        throw new DnsFailure(
          fault,
          fault === "name" ? "the name's servers do not answer" : "no resolver answers",
        );
      }
    },
  };
}

/** Look-ups without a signal at once. Nobody can end them: they last until the platform gives up, some 15 s. */
const MAX_PATIENT = 64;

/**
 * With a signal the platform asks twice, and waits a second for each answer. So a name whose servers are slower is asked for once more
 * without a signal. The platform then waits longer than we do.
 */
function makeQuery({ resolveDns, timers, nameServer }: ResolverOptions): Query {
  let patient = 0;
  return async (name, type, ms) => {
    const ask = async (signal?: AbortSignal) => {
      try {
        return [...new Set(await resolveDns(name, type as "A", { signal, nameServer }))];
      } catch (error) {
        if (error instanceof Deno.errors.NotFound) return [];
        throw error;
      }
    };
    const stop = new AbortController(), late = Promise.withResolvers<never>();
    late.promise.catch(() => {});
    const timer = timers.after(ms, () => {
      stop.abort();
      late.reject(new Deno.errors.TimedOut(`no answer within ${ms} ms`));
    });
    try {
      return await ask(stop.signal).catch((error) => {
        if (!(error instanceof Deno.errors.TimedOut) || patient >= MAX_PATIENT) throw error;
        patient++;
        return Promise.race([ask().finally(() => patient--), late.promise]);
      });
    } finally {
      timers.cancel(timer);
    }
  };
}
