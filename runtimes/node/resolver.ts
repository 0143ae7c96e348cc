/** DNS queries with `node:dns` (c-ares), for the resolver in `runtimes/shared/dns/resolver.ts`. */
import { Resolver as Channel } from "node:dns/promises";
import { SECOND_MS } from "../../lib/limits.ts";
import type { Resolver, Timers } from "../../lib/runtime/ports.ts";
import { localNames } from "../shared/dns/hosts_file.ts";
import { configOf, parseServer, systemConfig } from "../shared/dns/resolv_conf.ts";
import { type RecordType, resolverOn } from "../shared/dns/resolver.ts";

export interface ResolverOptions {
  timers: Timers;
  /** As `127.0.0.1:5353`. Absent: the system's. */
  servers?: readonly string[];
  /** Absent: the system's. */
  hostsFile?: string;
}

/** When a query without a response is sent again, each time to the next server. */
const RESEND_AT_MS = [SECOND_MS, 2 * SECOND_MS];
const NO_RECORDS: ReadonlySet<unknown> = new Set(["ENOTFOUND", "ENODATA"]);
/** A server has responded, but not with an answer. */
const FAILURES: ReadonlySet<unknown> = new Set(["ESERVFAIL", "EREFUSED", "EFORMERR", "ENOTIMP"]);

export function makeResolver(options: ResolverOptions): Resolver {
  const { timers, servers } = options, local = localNames(options.hostsFile);
  const config = servers === undefined ? systemConfig() : () => configOf(servers.map(parseServer));
  return resolverOn(
    async (name, type, ms) => {
      const listed = await local(name, type);
      return listed === null ? await queryServers(name, type, ms, options) : [...new Set(listed)];
    },
    { timers, config, local },
  );
}

/**
 * A hedged request: each copy has a channel of its own, and the first response wins. The retries of c-ares would drop
 * the response to an earlier copy, and so fail every name that takes longer than one try (D4). A new channel also has
 * no cache, a new source port, and the current `resolv.conf`.
 */
async function queryServers(
  name: string,
  type: RecordType,
  ms: number,
  { timers, servers }: ResolverOptions,
): Promise<string[] | null> {
  const { promise, resolve, reject } = Promise.withResolvers<string[] | null>();
  const channels: Channel[] = [];
  const send = async (): Promise<void> => {
    try {
      const channel = openChannel(servers, channels.length, ms);
      channels.push(channel);
      resolve([...new Set(await channel.resolve(name, type) as string[])]);
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (NO_RECORDS.has(code)) resolve([]);
      else if (FAILURES.has(code)) resolve(null);
      else if (code !== "ETIMEOUT") reject(error); // the deadline is ours
    }
  };
  const pending = [
    timers.after(
      ms,
      () => reject(Object.assign(new Error(`no response within ${ms} ms`), { name: "TimedOut" })),
    ),
    ...RESEND_AT_MS.filter((at) => at < ms).map((at) => timers.after(at, send)),
  ];
  void send();
  try {
    return await promise;
  } finally {
    for (const timer of pending) timers.cancel(timer);
    for (const channel of channels) channel.cancel();
  }
}

/** @param skip how many servers move to the end of the list */
function openChannel(servers: readonly string[] | undefined, skip: number, timeout: number): Channel {
  const channel = new Channel({ timeout, tries: 1 });
  if (servers !== undefined) channel.setServers(servers);
  if (skip === 0) return channel;
  const all = channel.getServers(), first = skip % all.length;
  if (first > 0) channel.setServers([...all.slice(first), ...all.slice(0, first)]);
  return channel;
}
