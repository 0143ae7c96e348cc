/** Whether this machine's resolver works, judged as deliveries judge it (D4). */
import { DNS_FAULTS, DnsFailure, type DnsFault } from "../../lib/http/dns_failure.ts";
import { judgeUrl, literalOf, target } from "../../lib/http/ssrf/url.ts";
import type { Resolver } from "../../lib/runtime/ports.ts";
import type { Settings } from "../../lib/settings/config.ts";
import { type EndpointRow, isTrustedUrl } from "../../lib/store/rows/endpoints.ts";
import { failed, type Finding, ok, warning } from "../../actors/doctor/finding.ts";

const MAX_NAMES = 8;

/** Looks up some endpoints' names, since a resolver may know no others. Without any it asks for the root. */
export async function checkDns(
  rows: readonly EndpointRow[],
  config: Settings,
  { resolver }: { resolver: Resolver },
): Promise<Finding> {
  const names = [...new Set(rows.flatMap((row) => nameOf(row, config) ?? []))].slice(0, MAX_NAMES);
  const faultsOf = (hosts: string[]) => Promise.all(hosts.map((host) => faultOf(host, resolver)));
  const start = performance.now();
  let faults = await faultsOf(names.length > 0 ? names : ["."]);
  // Those that resolved are evidence for the others, which was not there while all were under way.
  if (faults.includes(null)) faults = await faultsOf(names.filter((_, i) => faults[i] !== null));
  const fault = faults.find((one) => one !== null);
  if (fault === undefined) {
    return ok("DNS", `a resolver responds in ${Math.round(performance.now() - start)} ms`);
  }
  const { what, fix } = DNS_FAULTS[fault];
  return (names.length > 0 ? failed : warning)("DNS", what, `${fix} No attempt is charged meanwhile.`);
}

/** Null: deliveries to it need no lookup, or it is an internal target, which `receivers.ts` looks up. */
function nameOf(row: EndpointRow, config: Settings): string | null {
  const verdict = judgeUrl(row.url, config, isTrustedUrl(row));
  if (!row.enabled || !verdict.ok || config.internalTargets?.has(target(verdict.url))) return null;
  const { hostname } = verdict.url;
  return hostname === "localhost" || literalOf(hostname) !== null ? null : hostname;
}

const faultOf = (host: string, resolver: Resolver): Promise<DnsFault | null> =>
  resolver.resolve(host).then(
    () => null,
    (error) => error instanceof DnsFailure ? error.fault === "ours" ? error.reason : null : "dns_unreachable",
  );
