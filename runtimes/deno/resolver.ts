/**
 * DNS queries with `Deno.resolveDns`, for where the stub resolver may not work. It tells no TTL, so its answers are
 * not kept.
 */
import { DnsFailure } from "../../lib/http/dns_failure.ts";
import type { Resolver, Timers } from "../../lib/runtime/ports.ts";
import { localNames } from "../shared/dns/hosts_file.ts";
import { configOf, systemConfig } from "../shared/dns/resolv_conf.ts";
import { type Query, resolverOn } from "../shared/dns/resolver.ts";

export interface ResolverOptions {
  resolveDns: typeof Deno.resolveDns;
  timers: Timers;
  /** Absent: the system's resolvers. */
  nameServer?: { ipAddr: string; port?: number };
}

/** Whether the process may find its name servers and send them queries. On Windows that needs a further permission. */
export function canUseStubResolver(): boolean {
  const needed: Deno.PermissionDescriptor[] = [{ name: "net" }, { name: "read", path: "/etc" }];
  return Deno.build.os !== "windows" &&
    needed.every((one) => Deno.permissions.querySync(one).state === "granted");
}

export function makeRuntimeResolver(options: ResolverOptions): Resolver {
  const { timers, nameServer } = options;
  const config = nameServer === undefined
    ? systemConfig()
    : () => configOf([{ address: nameServer.ipAddr, port: nameServer.port ?? 53 }]);
  return resolverOn(makeQuery(options), { timers, config, local: localNames() });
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
        if (error instanceof Deno.errors.NotFound) return null; // any response without records, whatever its code
        if (error instanceof Deno.errors.NotCapable) {
          throw new DnsFailure("ours", "no permission for DNS", "dns_not_permitted");
        }
        throw error;
      }
    };
    const stop = new AbortController(), late = Promise.withResolvers<never>();
    late.promise.catch(() => {});
    const timer = timers.after(ms, () => {
      stop.abort();
      late.reject(new Deno.errors.TimedOut(`no response within ${ms} ms`));
    });
    try {
      return await ask(stop.signal).catch((error) => {
        if (stop.signal.aborted) return late.promise;
        if (!(error instanceof Deno.errors.TimedOut) || patient >= MAX_PATIENT) throw error;
        patient++;
        return Promise.race([ask().finally(() => patient--), late.promise]);
      });
    } finally {
      timers.cancel(timer);
    }
  };
}
