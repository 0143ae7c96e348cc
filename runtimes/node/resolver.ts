/** DNS queries with `node:dns` (c-ares), for the resolver in `runtimes/shared/resolver.ts`. */
import { Resolver as Channel } from "node:dns/promises";
import type { Resolver, Timers } from "../../lib/runtime/ports.ts";
import { type Query, resolverOn } from "../shared/resolver.ts";

export interface ResolverOptions {
  timers: Timers;
  /** Absent: the system's resolvers. */
  nameServer?: { ipAddr: string; port?: number };
}

const NO_RECORDS: ReadonlySet<unknown> = new Set(["ENOTFOUND", "ENODATA", "ESERVFAIL", "EREFUSED"]);

export function makeResolver({ timers, nameServer }: ResolverOptions): Resolver {
  const query: Query = async (name, type, ms) => {
    const channel = new Channel({ timeout: 1_000, tries: 4 });
    if (nameServer) channel.setServers([`${nameServer.ipAddr}:${nameServer.port ?? 53}`]);
    const timer = timers.after(ms, () => channel.cancel());
    try {
      return [...new Set(await channel.resolve(name, type) as string[])];
    } catch (error) {
      if (NO_RECORDS.has((error as { code?: unknown }).code)) return [];
      throw error;
    } finally {
      timers.cancel(timer);
    }
  };
  return resolverOn(query);
}
