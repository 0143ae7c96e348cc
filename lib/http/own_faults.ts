/** Which endpoints' deliveries wait for our own DNS, network or egress proxy (D4), as far as this instance has seen. */
import { invariant } from "../errors.ts";
import type { EndpointId } from "../ids.ts";
import { DEADLINE_MS, MINUTE_MS } from "../limits.ts";
import { makeLru } from "../lru.ts";
import { JOB_RETRY_MS } from "../store/rows/jobs.ts";
import { CONNECT_TIMEOUT_MS } from "./dial_result.ts";
import { DNS_FAULTS } from "./dns_failure.ts";
import { CLOCK_SKEW, NO_ROUTE, PLATFORM_FAULT } from "./guard/request.ts";
import type { Outcome } from "./outcome.ts";
import { PROXY_FAULTS } from "./proxy/faults.ts";

/** A look-up with its probe has at least this long, whatever the endpoint's timeout. */
export const MAX_LOOKUP_MS = 9_500;
/** `/health` shows a fault of our DNS, routing or proxy for so long after an attempt met it, unless it ends before. */
export const NETWORK_FAULT_SHOWN_MS = 2 * MINUTE_MS;
/** Hosts of which failed addresses, or a missing route, are remembered. */
export const MAX_REMEMBERED_HOSTS = 4_096;
invariant(JOB_RETRY_MS + MAX_LOOKUP_MS < NETWORK_FAULT_SHOWN_MS, "a waiting delivery keeps its fault shown");
invariant(
  MAX_LOOKUP_MS + CONNECT_TIMEOUT_MS < DEADLINE_MS,
  "J3 (an attempt with a short timeout ends by then)",
);

/** Words for the operator, by the outcome's reason. They name no host. */
export const OWN_FAULTS = {
  ...DNS_FAULTS,
  ...PROXY_FAULTS,
  [NO_ROUTE]: {
    what: "This machine has no route to its receivers",
    fix: "Check its network interfaces and default route.",
  },
  [PLATFORM_FAULT]: {
    what: "The platform fails to send requests",
    fix: "Check its status page, and the account's limits on requests and subrequests.",
  },
  [CLOCK_SKEW]: {
    what: "This machine's clock is wrong by minutes, so AWS refuses its signatures",
    fix: "Set the clock, and keep it synchronised with NTP.",
  },
} as const;

export type OwnFault = keyof typeof OWN_FAULTS;

export const isOwnFault = (reason: string): reason is OwnFault => Object.hasOwn(OWN_FAULTS, reason);

export class OwnFaults {
  readonly #last = makeLru<EndpointId, { endpoint: EndpointId; fault: OwnFault; at: number }>(
    MAX_REMEMBERED_HOSTS,
  );

  /** @param clock monotonic ms */
  constructor(readonly clock: () => number) {}

  /** Takes the outcome of each request. */
  note(endpoint: EndpointId, outcome: Outcome): void {
    if (outcome.kind !== "ours") {
      if (this.#last.size > 0) this.#last.delete(endpoint);
    } else if (isOwnFault(outcome.reason)) {
      this.#last.set(endpoint, { endpoint, fault: outcome.reason, at: this.clock() });
    }
  }

  /** The endpoints whose last request met this fault recently. */
  endpointsWith(fault: OwnFault): EndpointId[] {
    const since = this.clock() - NETWORK_FAULT_SHOWN_MS;
    const met = [...this.#last.values()].filter((one) => one.fault === fault && one.at > since);
    return met.map(({ endpoint }) => endpoint).sort();
  }

  /** The faults that the last request to one of these endpoints met recently. Null: to any endpoint. */
  of(endpoints: readonly EndpointId[] | null): OwnFault[] {
    const since = this.clock() - NETWORK_FAULT_SHOWN_MS;
    const met = endpoints?.flatMap((id) => this.#last.get(id) ?? []) ?? [...this.#last.values()];
    return [...new Set(met.filter(({ at }) => at > since).map(({ fault }) => fault))].sort();
  }
}
