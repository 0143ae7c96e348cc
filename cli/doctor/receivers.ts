/** Whether receivers and token servers can be reached. The doctor asks the guard first, and sends no request. */
import { CONNECT_TIMEOUT_MS } from "../../lib/http/dial_result.ts";
import type { Settings } from "../../lib/settings/config.ts";
import { DNS_FAULTS, DnsFailure, type DnsFault } from "../../lib/http/dns_failure.ts";
import { interleave, LOCALHOST, MAX_ADDRESSES_PER_ATTEMPT } from "../../lib/http/guard/address_order.ts";
import { isProxyFault, PROXY_FAULTS, ProxyError } from "../../lib/http/proxy/faults.ts";
import { closeQuietly, HandshakeRetry, type Socket, type TlsOptions } from "../../lib/postgres/sockets.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { guardRulesOf, type Host } from "../../service/host.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { judgeAnswers } from "../../lib/http/ssrf/address.ts";
import { literalOf } from "../../lib/http/ssrf/url.ts";
import type { TlsOf } from "./endpoint_tls.ts";
import { failed, type Finding, ok } from "../../actors/doctor/finding.ts";
import { checkDisabled, judgeTarget, type Target, targetsOf } from "../../actors/doctor/targets.ts";
import { judgeInternalAnswers } from "../../lib/http/ssrf/internal_targets.ts";
import { resolveInternal } from "../../lib/http/guard/internal_route.ts";

type Network = Pick<Host, "resolver" | "sockets" | "timers" | "ownAddresses"> & {
  tlsOf?: TlsOf;
  /** For internal targets, where `sockets` go through the egress proxy. */
  directSockets?: Host["sockets"];
};

/** Connections tried at once. */
const AT_ONCE = 8;
const TOO_LATE = `no connection within ${CONNECT_TIMEOUT_MS} ms`;

/**
 * One finding for each URL of an enabled endpoint, and for each endpoint that the service disabled. Those that a fault
 * of our DNS hides share one.
 */
export async function checkReceivers(
  rows: readonly EndpointRow[],
  config: Settings,
  network: Network,
): Promise<Finding[]> {
  const findings: Finding[] = [];
  const waiting = [...rows], unchecked = new Set<EndpointRow>();
  let dnsFault: DnsFault | undefined;
  const worker = async () => {
    for (let row = waiting.shift(); row !== undefined; row = waiting.shift()) {
      if (row.enabled) {
        for (const target of targetsOf(row)) {
          const result = await checkTarget(target, config, network);
          if (typeof result !== "string") findings.push(result);
          else {
            dnsFault = result;
            unchecked.add(row);
          }
        }
      } else findings.push(...checkDisabled(row));
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
  if (dnsFault === undefined) return findings;
  const what = `${unchecked.size} not checked, because names cannot be looked up here`;
  return [...findings, failed("endpoints", what, DNS_FAULTS[dnsFault].fix)];
}

async function checkTarget(target: Target, config: Settings, network: Network): Promise<Finding | DnsFault> {
  const verdict = judgeTarget(target, config);
  if (!verdict.ok) return verdict.finding;
  const { row, isTokenUrl } = target, letIn = target.trusted ? config.allowedNetworks : [];
  const { url, allowed, internal } = verdict,
    where = `${row.id}${isTokenUrl ? ", its token server" : ""} at ${url.host}`;
  const literal = allowed ? literalOf(url.hostname) : null;
  if (literal !== null) return await open(where, url, literal, network, target);
  const answers = allowed && url.hostname === "localhost"
    ? LOCALHOST
    : await (internal
      ? resolveInternal(url.hostname, network.resolver)
      : network.resolver.resolve(url.hostname)).catch((error: Error) => error);
  if (answers instanceof DnsFailure && answers.fault === "name") {
    return failed("endpoint", `${where}: ${answers.message}`, "Check the name servers of its domain.");
  }
  if (answers instanceof Error) return answers instanceof DnsFailure ? answers.reason : "dns_unreachable";
  const all = interleave(answers.a, answers.aaaa);
  if (all.length === 0) {
    return failed(
      "endpoint",
      `${where}: its name does not exist or has no address`,
      "Correct the URL or its DNS.",
    );
  }
  const judged = internal
    ? judgeInternalAnswers(url, all, guardRulesOf(network, config, () => config.port))
    : judgeAnswers(all, letIn);
  if (!allowed && !judged.ok) {
    return failed(
      "endpoint",
      `${where}: ${judged.message}`,
      internal
        ? "Correct its DNS, or its entry in PM_INTERNAL_TARGETS."
        : "Its name must resolve only to public addresses, or a platform key's URL into PM_ALLOWED_NETWORKS.",
    );
  }
  // As a delivery does, it goes on to the next address.
  let first: Finding | null = null;
  for (const address of all.slice(0, MAX_ADDRESSES_PER_ATTEMPT)) {
    const finding = await open(
      first === null ? where : `${where} (${address})`,
      url,
      address,
      internal ? { ...network, sockets: network.directSockets ?? network.sockets } : network,
      target,
    );
    if (finding.status === "ok") return finding;
    first ??= finding;
  }
  return first!;
}

/** Opens a connection as a delivery would, and closes it. */
async function open(
  where: string,
  url: URL,
  address: string,
  network: Network,
  { row, isTokenUrl }: Target,
): Promise<Finding> {
  const start = performance.now(), https = url.protocol === "https:";
  const { sockets, timers } = network;
  const signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS);
  let connection: Socket | null = null;
  const close = (): void => closeQuietly(connection);
  const connect = async (retry?: Partial<TlsOptions>): Promise<boolean> => {
    const own = await network.tlsOf?.(row);
    connection = await sockets.connectTcp(address, Number(url.port || (https ? 443 : 80)), signal);
    if (!https || isTokenUrl) return true;
    const tls = await sockets.startTls(connection, {
      hostname: url.hostname,
      verifyHostname: true,
      caCerts: [],
      ...own,
      ...retry,
    });
    connection = tls;
    return await tls.handshake().then(() => true, (error) => {
      if (retry !== undefined || !(error instanceof HandshakeRetry)) throw error;
      close();
      return connect(error.options);
    });
  };
  try {
    if (!await inTime(connect().finally(close), CONNECT_TIMEOUT_MS, false, timers)) {
      throw new Error(TOO_LATE);
    }
    return ok("endpoint", `${where} accepts connections in ${Math.round(performance.now() - start)} ms`);
  } catch (error) {
    const mend = error instanceof ProxyError && isProxyFault(error.code)
      ? PROXY_FAULTS[error.code].fix
      : isTokenUrl
      ? "Check the token URL, and that its server accepts connections from here."
      : https
      ? "Check that its receiver runs, accepts connections from here, and has a certificate for its name."
      : "Check that its receiver runs and accepts connections from here.";
    return failed("endpoint", `${where}: ${signal.aborted ? TOO_LATE : (error as Error).message}`, mend);
  } finally {
    close();
  }
}
