/** DNS queries with `Deno.resolveDns`, for the resolver in `runtimes/shared/resolver.ts`. */
import { DnsFailure } from "../../lib/http/dns_failure.ts";
import type { Resolver, Timers } from "../../lib/runtime/ports.ts";
import { type Query, resolverOn } from "../shared/resolver.ts";

export interface ResolverOptions {
  resolveDns: typeof Deno.resolveDns;
  timers: Timers;
  /** Absent: the system's resolvers. */
  nameServer?: { ipAddr: string; port?: number };
}

export const makeResolver = (options: ResolverOptions): Resolver => resolverOn(makeQuery(options));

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
        if (error instanceof Deno.errors.NotFound) return []; // any response without records
        if (error instanceof Deno.errors.NotCapable) throw new DnsFailure("ours", "no permission for DNS");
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
