/** Reports the faults of our own network or platform that this instance has met. Deliveries wait for them (D4). */
import { DNS_FAULTS } from "../../lib/http/dns_failure.ts";
import type { GuardedHttp } from "../../lib/http/guard/guarded_http.ts";
import { OWN_FAULTS } from "../../lib/http/own_faults.ts";
import { NETWORK_RECHECK_WAIT_MS } from "../../lib/http/own_network.ts";
import { TLS_FAILS_NOTE } from "../../lib/http/own_tls.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { inTime } from "../../lib/runtime/waits.ts";
import { failed, type Finding, ok } from "./finding.ts";

export interface NetworkDeps {
  guard: Pick<GuardedHttp, "network" | "ownFaults" | "tlsFailing">;
  /** What is wrong with the egress proxy, as `/health` says it. */
  proxyNotes(): string[];
  timers: Timers;
}

const RESUMES = "Deliveries resume by themselves when it is fixed.";

export async function checkNetwork(d: NetworkDeps, withDns: boolean): Promise<Finding[]> {
  const { network, ownFaults } = d.guard;
  if (withDns) await inTime(network.refresh(), NETWORK_RECHECK_WAIT_MS, undefined, d.timers);
  const notes = [
    ...d.proxyNotes(),
    ...network.faults().filter(({ check }) => withDns || check !== "dns").map(({ message }) => message),
    ...d.guard.tlsFailing() ? [TLS_FAILS_NOTE] : [],
  ];
  const findings = notes.map((note) => failed("network", note, RESUMES));
  for (const fault of ownFaults.of(null)) {
    const { what, fix } = OWN_FAULTS[fault], { length } = ownFaults.endpointsWith(fault);
    if (!withDns && Object.hasOwn(DNS_FAULTS, fault) || notes.some((note) => note.startsWith(what))) continue;
    const found = `${what}: deliveries to ${length} endpoint${length === 1 ? "" : "s"} wait`;
    findings.push(failed("network", found, fix));
  }
  return findings.length > 0 ? findings : [ok("network", "no recent delivery met a fault on our side")];
}
