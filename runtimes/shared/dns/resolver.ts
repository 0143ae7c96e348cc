/**
 * The `Resolver`: A and AAAA of a name. Answers are kept for their TTL (`answer_cache.ts`). A failure is classified by
 * whose fault it is (`DnsFailure`, D4).
 *
 *   the runtime's resolver, if one is given → without a clear result, our stub resolver → without an answer: probe, ask again, probe
 *
 * A name is charged only if it fails between two probes that succeed. One probe alone may meet a resolver that has just
 * come back.
 */
import { invariant } from "../../../lib/errors.ts";
import { DNS_FAULTS, DnsFailure, type DnsFault } from "../../../lib/http/dns_failure.ts";
import { MAX_LOOKUP_MS } from "../../../lib/http/own_faults.ts";
import { embeddedIpv4 } from "../../../lib/http/ssrf/nat64.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import {
  type Addresses,
  realClock,
  realTimers,
  type Resolver,
  type Timers,
} from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { cacheAnswers, type TimedAddresses } from "./answer_cache.ts";
import { BothFamilies, type Replies } from "./both_families.ts";
import { type LocalNames, localNames } from "./hosts_file.ts";
import { configOf, type DnsConfig, parseServer, systemConfig } from "./resolv_conf.ts";
import { DNS_PROBE_MS, ResolverProbe } from "./resolver_probe.ts";
import { askServers, type RecordType, type Reply, SILENT } from "./stub_resolver.ts";
import { searchList } from "./search_list.ts";

/** One look-up. After one has failed, the resolver itself is asked whether it works (`DNS_PROBE_MS`). */
export const DNS_TIMEOUT_MS = 5 * SECOND_MS;
/** The repetition of a look-up that found nothing, for the code of its response. */
export const DNS_RECHECK_MS = 1_500;
/** All that follows a look-up without a clear result: repetitions and probes. */
const DNS_DIAGNOSIS_MS = 4_250;
invariant(DNS_TIMEOUT_MS + DNS_DIAGNOSIS_MS < MAX_LOOKUP_MS, "D4");
invariant(DNS_RECHECK_MS + DNS_PROBE_MS < DNS_DIAGNOSIS_MS, "D4 (no name is charged without a probe)");

/**
 * One query of the runtime's resolver, for a rooted name. An empty list is NXDOMAIN or NODATA. Null is a response without
 * records whose code is another, or unknown. Without a response within `ms` it rejects with an error named `TimedOut`.
 */
export type Query = (name: string, type: RecordType, ms: number) => Promise<string[] | null>;

export interface ResolverDeps {
  timers: Timers;
  config(): DnsConfig;
  local: LocalNames;
  /** Monotonic ms. Absent: the real clock. */
  clock?: (() => number) | undefined;
}

export interface ResolverOptions extends Pick<ResolverDeps, "timers" | "clock"> {
  /** As `127.0.0.1:5353`. Absent: the system's. */
  servers?: readonly string[];
  /** Absent: the system's. */
  hostsFile?: string;
}

const NO_SERVERS: ResolverDeps = {
  timers: realTimers,
  config: () => configOf([]),
  local: () => Promise.resolve(null),
};
const NO_RECORDS: Reply = { code: "answer", records: [] };
const FAULTS = { failed: "dns_servfail", refused: "dns_refused", silent: "dns_unreachable" } as const;

/** A reply of the runtime's resolver. `unclear`: it hid the code, or sent no query. The stub resolver may know more. */
type Tentative = Reply & { unclear?: "code" | "unsent"; failure?: DnsFailure };

/** The resolver of a machine that lets the process send its own queries. */
export function makeResolver({ timers, clock, servers, hostsFile }: ResolverOptions): Resolver {
  const config = servers === undefined ? systemConfig() : () => configOf(servers.map(parseServer));
  return resolverOn(null, { timers, clock, config, local: localNames(hostsFile) });
}

/** @param query null: only the stub resolver is asked */
export function resolverOn(query: Query | null, deps: ResolverDeps = NO_SERVERS): Resolver {
  const { timers, config, local, clock = realClock } = deps;
  const byRuntime = (name: string, type: RecordType, ms: number): Promise<Tentative> =>
    query?.(name, type, ms).then(tentative, rejected) ?? Promise.resolve(SILENT);
  const byStub = async (name: string, type: RecordType, ms: number): Promise<Reply> => {
    const records = await local(name, type);
    return records === null
      ? await askServers(name, type, ms, config(), timers)
      : { code: "answer", records };
  };
  const probe = new ResolverProbe({
    rootByRuntime: (ms) => byRuntime(".", "NS", ms),
    ask: (name, type, ms) => askServers(name, type, ms, config(), timers),
    timers,
  });

  const families = new BothFamilies<Tentative>(timers);
  const both = (name: string, ask: typeof byRuntime, ms: number): Promise<Replies<Tentative>> =>
    families.ask(
      name,
      (type) => type === "AAAA" && config().noAaaa ? Promise.resolve(NO_RECORDS) : ask(name, type, ms),
    );

  /** @throws DnsFailure unless our resolver works */
  async function demandResolver(name: string, ofName: Reply["code"]): Promise<void> {
    const code = await probe.check(name, ofName);
    if (code !== "answer") throw ourFailure(code === "silent" && config().fault || FAULTS[code]);
  }

  /**
   * After a lookup without a clear result. Takes `DNS_DIAGNOSIS_MS` at most, which always covers the first probe.
   * @throws DnsFailure
   */
  async function diagnose(name: string, first: Replies<Tentative>): Promise<Replies> {
    const hidesCode = (first.a as Tentative).unclear === "code";
    let last: Replies = first;
    const steps = async (): Promise<void> => {
      if (hidesCode) last = await both(name, byStub, DNS_RECHECK_MS);
      if (codeOf(last) === "answer") return;
      await demandResolver(name, codeOf(last));
      last = await both(name, byStub, DNS_RECHECK_MS);
      if (codeOf(last) !== "answer") await demandResolver(name, codeOf(last));
    };
    await inTime(steps(), DNS_DIAGNOSIS_MS, undefined, timers);
    // Where no query of our own gets out, the runtime's "no records" is all that is known.
    const isEmpty = last.a.code === "answer" || hidesCode && last.a.code === "silent";
    if (hasAddress(last) || isEmpty) return last;
    throw nameFailure(last.a.code);
  }

  /** @param isInternal its answer does not show that public names resolve (D4) */
  async function lookUp(host: string, isInternal = false): Promise<TimedAddresses> {
    // Rooted, so that no search domain of this machine is tried in its place.
    const name = host.endsWith(".") ? host : host + ".";
    let replies = await both(name, query === null || config().needsStub ? byStub : byRuntime, DNS_TIMEOUT_MS);
    const { failure, unclear }: Tentative = replies.a;
    if (failure) throw failure;
    if (unclear === "unsent" && !hasAddress(replies)) replies = await both(name, byStub, DNS_TIMEOUT_MS);
    const { a, aaaa, complete } = codeOf(replies) === "answer" ? replies : await diagnose(name, replies);
    const first = a.records[0] ?? aaaa.records[0], addresses = addressesOf(a.records, aaaa.records);
    if (first !== undefined && !isInternal) probe.resolved(name, first);
    if (complete) addresses.complete = complete.then(([a, aaaa]) => addressesOf(a.records, aaaa.records));
    return { addresses, ttlMs: first === undefined ? 0 : Math.min(keepMs(a), keepMs(aaaa)) };
  }

  /** The hosts file comes first. A failed lookup ends the search, because a later name may be another host. */
  async function search(host: string): Promise<TimedAddresses> {
    const [a, aaaa] = await Promise.all([local(`${host}.`, "A"), local(`${host}.`, "AAAA")]);
    for (const name of a || aaaa ? [] : searchList(host, config())) {
      const found = await lookUp(name, true).catch((error) => Promise.reject(inSearch(error, host, name)));
      if (found.addresses.a.length + found.addresses.aaaa.length > 0) return found;
    }
    return { addresses: { a: a ?? [], aaaa: aaaa ?? [] }, ttlMs: 0 };
  }

  // Each has its own budget, so that failing public receivers do not keep an internal one from being looked up again.
  const rooted = cacheAnswers(lookUp, clock), searched = cacheAnswers(search, clock);
  return {
    resolve: rooted.resolve,
    search: searched.resolve,
    forget: (host) => (rooted.forget(host), searched.forget(host)),
    configFault: () => config().fault,
  };
}

/** A family that failed or is late prevents keeping the other. "No records" without a TTL lasts as long as the other. */
const keepMs = ({ code, records, ttlMs }: Reply): number =>
  code !== "answer" ? 0 : ttlMs ?? (records.length === 0 ? Infinity : 0);

const tentative = (records: string[] | null): Tentative =>
  records === null ? { code: "failed", records: [], unclear: "code" } : { code: "answer", records };

/** What is no timeout comes at once: the runtime rejects the configuration, or a server's port is closed. */
function rejected(error: unknown): Tentative {
  if (error instanceof DnsFailure) return { ...SILENT, failure: error };
  return (error as Error | null)?.name === "TimedOut" ? SILENT : { ...SILENT, unclear: "unsent" };
}

const hasAddress = ({ a, aaaa }: Replies): boolean => a.records.length + aaaa.records.length > 0;

/** `answer`: the addresses of one family, whatever became of the other query, or a clear "none" for both. */
const codeOf = (replies: Replies): Reply["code"] =>
  hasAddress(replies) ? "answer" : replies.a.code === "answer" ? replies.aaaa.code : replies.a.code;

const nameFailure = (code: Reply["code"]): DnsFailure =>
  code === "silent"
    ? new DnsFailure("name", "its name servers do not respond", undefined, "dns_timeout")
    : new DnsFailure("name", "its name servers respond with an error", undefined, "dns_server_failure");

/** @param name `host`, perhaps with a search domain */
function inSearch(error: unknown, host: string, name: string): unknown {
  if (name === host || !(error instanceof DnsFailure) || error.fault === "ours") return error;
  const domain = name.slice(host.length + 1);
  const message = `the lookup in the search domain ${domain} fails: ${error.message}`;
  return new DnsFailure("name", message, undefined, "dns_search_domain", domain);
}

const ourFailure = (reason: DnsFault): DnsFailure => new DnsFailure("ours", DNS_FAULTS[reason].what, reason);

/**
 * DNS64 makes AAAA records of A records, which it may have got in another response than we did. They join ours, so that
 * the guard judges each such address as the IPv4 address that it leads to.
 */
function addressesOf(a: string[], aaaa: string[]): Addresses {
  const embedded = a.length === 0 ? [] : aaaa.flatMap((address) => embeddedIpv4(address) ?? []);
  return { a: embedded.length === 0 ? a : [...new Set([...a, ...embedded])], aaaa };
}
