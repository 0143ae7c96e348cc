/** What the doctor checks of the egress proxy. The checks of endpoints then go through it. */
import { PROXY_FAULTS } from "../../lib/http/proxy/faults.ts";
import { checkProxy } from "../../lib/http/proxy/sockets.ts";
import type { Settings } from "../../lib/settings/config.ts";
import type { Host } from "../../service/host.ts";
import { failed, type Finding, ok, warning } from "../../actors/doctor/finding.ts";

export async function checkEgress(
  settings: Settings,
  host: Pick<Host, "sockets" | "timers">,
): Promise<Finding[]> {
  const { proxy, ignoredVariables } = settings.egress;
  const fix = proxy === null
    ? "If deliveries must go through that proxy, set PM_EGRESS_PROXY to it."
    : "They go through PM_EGRESS_PROXY.";
  const findings = ignoredVariables.map((name) =>
    warning("proxy", `${name} is set, and deliveries ignore it`, fix)
  );
  if (proxy === null) return findings;
  const fault = await checkProxy(host.sockets, proxy, host.timers),
    where = `${proxy.host} port ${proxy.port}`;
  return [
    ...findings,
    fault === null
      ? ok("proxy", `${where} responds`)
      : failed("proxy", `${where}: ${PROXY_FAULTS[fault].what}`, PROXY_FAULTS[fault].fix),
  ];
}
