/**
 * The name servers of this machine, from `resolv.conf` as glibc reads it: what is not understood is skipped, and
 * without a usable `nameserver` line the server is 127.0.0.1. Search domains apply only to internal targets.
 */
import { getServers } from "node:dns";
import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import process from "node:process";
import type { ConfigFault } from "../../../lib/http/dns_failure.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realClock } from "../../../lib/runtime/ports.ts";

export interface NameServer {
  /** It may have a zone: `fe80::1%eth0`. */
  address: string;
  port: number;
}

export interface DnsConfig {
  /** At least one. */
  servers: readonly NameServer[];
  /** The last `search` or `domain` line, with `options ndots`. Absent: there is none. */
  search?: { domains: readonly string[]; ndots: number };
  /** `options no-aaaa`. */
  noAaaa: boolean;
  /** `options use-vc`. */
  tcpOnly: boolean;
  /** The runtimes' resolvers would not obey it: TCP only, or an address that is unspecified, mapped or has a zone. */
  needsStub: boolean;
  /** Why `servers` is only the default. Null: the file names them. */
  fault: ConfigFault | null;
}

const PORT = 53;
/** glibc's MAXNS. */
const MAX_SERVERS = 3;
/** The unspecified address stands for this machine, which responds from its loopback address. */
const LOOPBACK: Record<string, string> = { "0.0.0.0": "127.0.0.1", "::": "::1" };
const REREAD_MS = SECOND_MS;

export const configOf = (servers: readonly NameServer[]): DnsConfig => (
  { servers, noAaaa: false, tcpOnly: false, needsStub: false, fault: null }
);

const byDefault = (fault: ConfigFault): DnsConfig => (
  { ...configOf([{ address: "127.0.0.1", port: PORT }]), fault }
);

export function parseResolvConf(text: string): DnsConfig {
  const servers: NameServer[] = [], options = new Set<string>();
  let unusual = false, domains: string[] = [];
  for (const line of text.split(/[\r\n]/)) {
    const [keyword, ...values] = line.replace(/[#;].*/, "").trim().split(/\s+/), address = values[0] ?? "";
    if (keyword === "options") values.forEach((option) => options.add(option));
    else if (keyword === "search" || keyword === "domain") {
      domains = values.map((domain) => domain.toLowerCase().replace(/\.$/, "")).filter(Boolean);
    } else if (keyword === "nameserver" && isIP(address.split("%")[0]!) !== 0) {
      servers.push({ address: LOOPBACK[address] ?? address, port: PORT });
      unusual ||= address in LOOPBACK || /%|:.*\./.test(address);
    } else if (keyword === "nameserver") {
      const server = parseServer(address); // with a port, which Node's own resolver also accepts
      if (isIP(server.address) !== 0 && server.port > 0 && server.port < 2 ** 16) servers.push(server);
    }
  }
  const ndots = Number([...options].findLast((option) => /^ndots:\d+$/.test(option))?.split(":")[1] ?? 1);
  return {
    ...servers.length === 0
      ? byDefault("resolv_conf_no_nameserver")
      : configOf(servers.slice(0, MAX_SERVERS)),
    ...domains.length > 0 && { search: { domains, ndots } },
    noAaaa: options.has("no-aaaa"),
    tcpOnly: options.has("use-vc"),
    needsStub: unusual || options.has("use-vc"),
  };
}

/** `10.0.0.2`, `10.0.0.2:5353`, `::1` or `[::1]:5353`, as `node:dns` writes a server. */
export function parseServer(text: string): NameServer {
  const [, inBrackets, plain, port] = /^(?:\[(.+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  return { address: inBrackets ?? plain ?? text, port: Number(port ?? PORT) };
}

/** The configuration in force. A change of the file is noticed within a second. Never throws. */
export function systemConfig(): () => DnsConfig {
  let config: DnsConfig, readAt = -Infinity;
  return () => {
    const now = realClock();
    if (now - readAt >= REREAD_MS) [config, readAt] = [readConfig(), now];
    return config;
  };
}

function readConfig(): DnsConfig {
  try {
    const listed = process.platform === "win32" ? getServers() : [];
    return listed.length > 0
      ? configOf(listed.map(parseServer))
      : parseResolvConf(readFileSync("/etc/resolv.conf", "utf8"));
  } catch (error) {
    return byDefault(
      (error as { code?: unknown }).code === "ENOENT" ? "resolv_conf_missing" : "resolv_conf_unreadable",
    );
  }
}
