/** DNS queries with `node:dns` (c-ares), for the resolver in `runtimes/shared/resolver.ts`. */
import { Resolver as Channel } from "node:dns/promises";
import { SECOND_MS } from "../../lib/limits.ts";
import type { Resolver, Timers } from "../../lib/runtime/ports.ts";
import { type RecordType, resolverOn } from "../shared/resolver.ts";
import { localNames } from "./hosts_file.ts";

export interface ResolverOptions {
  timers: Timers;
  /** As `127.0.0.1:5353`. Absent: the system's. */
  servers?: readonly string[];
  /** Absent: the system's. */
  hostsFile?: string;
}

/** When a query without a response is sent again, each time to the next server. */
const RESEND_AT_MS = [SECOND_MS, 2 * SECOND_MS];
/** A server has responded, without records. */
const NO_RECORDS: ReadonlySet<unknown> = new Set(
  ["ENOTFOUND", "ENODATA", "ESERVFAIL", "EREFUSED", "EFORMERR", "ENOTIMP"],
);

export function makeResolver(options: ResolverOptions): Resolver {
  const local = localNames(options.hostsFile);
  return resolverOn(async (name, type, ms) => [
    ...new Set(await local(name, type) ?? await queryServers(name, type, ms, options)),
  ]);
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
): Promise<string[]> {
  const { promise, resolve, reject } = Promise.withResolvers<string[]>();
  const channels: Channel[] = [];
  const send = async (): Promise<void> => {
    try {
      const channel = openChannel(servers, channels.length, ms);
      channels.push(channel);
      resolve(await channel.resolve(name, type) as string[]);
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (NO_RECORDS.has(code)) resolve([]);
      else if (code !== "ETIMEOUT") reject(error); // the deadline is ours
    }
  };
  const pending = [
    timers.after(ms, () => reject(new Error(`no response within ${ms} ms`))),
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
