/** What is wrong with this instance's own DNS or routing, for the log, `/health` and `/ready` (D4). */
import { SECOND_MS } from "../limits.ts";
import type { Resolver, Timers } from "../runtime/ports.ts";
import { DNS_FAULTS, type DnsFault, isConfigFault } from "./dns_failure.ts";
import type { RouteOutages } from "./guard/blame.ts";
import { type Answer, lookUp } from "./guard/look_up.ts";
import { MAX_LOOKUP_MS, NETWORK_FAULT_SHOWN_MS, OWN_FAULTS } from "./own_faults.ts";

export interface NetworkFault {
  /** The name of its check in `/ready`. */
  check: "dns" | "route";
  message: string;
  /** This instance's own configuration is broken. An outage that all instances share is not of this kind. */
  unready: boolean;
}

export interface OwnNetworkDeps {
  resolver: Resolver;
  routes: RouteOutages;
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
}

const NETWORK_RECHECK_EVERY_MS = SECOND_MS;
/** How long `/health` and `/ready` wait for such a recheck. */
export const NETWORK_RECHECK_WAIT_MS = 250;
const UNREADABLE = "resolv_conf_unreadable";
const WAITING = "deliveries wait and use no attempt";
const NO_ROUTE: NetworkFault = {
  check: "route",
  message: `${OWN_FAULTS.no_route.what}: ${WAITING}. ${OWN_FAULTS.no_route.fix}`,
  unready: false,
};

export class OwnNetwork {
  /** Told when DNS begins to fail, fails in another way, or works again (null). */
  onDnsChange: (fault: DnsFault | null) => void = () => {};
  #dns: { fault: DnsFault; host: string } | null = null;
  /** When an attempt last met the fault. */
  #metAt = -Infinity;
  #checkedAt = -Infinity;
  #checking: Promise<void> | null = null;

  constructor(readonly d: OwnNetworkDeps) {}

  /** Takes the result of an attempt's lookup. */
  lookedUp(host: string, answer: Answer): void {
    const fault = ourFault(answer);
    if (fault !== null) {
      this.#metAt = this.d.clock();
      this.#set(fault, host);
    } else if (this.#dns?.host === host) this.#set(null, host);
    else if (this.#dns !== null) void this.refresh(); // this one may come from a cache, or the hosts file
  }

  /**
   * Repeats the lookup that failed, so that a fault ends without any delivery. A machine without a configured name server
   * is also checked before its first delivery. Otherwise it sends no query. Never rejects.
   */
  refresh(): Promise<void> {
    const { resolver, clock } = this.d;
    if (this.#checking !== null || clock() - this.#checkedAt < NETWORK_RECHECK_EVERY_MS) {
      return this.#checking ?? Promise.resolve();
    }
    const host = this.#isMet ? this.#dns?.host : resolver.configFault?.() ? "." : undefined;
    if (host === undefined) return Promise.resolve(this.#set(null, "."));
    return this.#checking = lookUp(host, MAX_LOOKUP_MS, this.d).then((answer) => {
      const fault = ourFault(answer);
      // A resolver may refuse the root and still work.
      this.#set(host === "." && fault !== null && !isConfigFault(fault) ? null : fault, host);
      this.#checkedAt = clock();
      this.#checking = null;
    });
  }

  faults(): NetworkFault[] {
    const route = this.d.routes.lasts(NETWORK_FAULT_SHOWN_MS) ? [NO_ROUTE] : [];
    const fault = this.#dns?.fault ?? this.#presumedFault();
    if (fault === null) return route;
    const { what, fix } = DNS_FAULTS[fault];
    // A machine may lack name servers by design, if its endpoints need none. An unreadable file is never meant.
    const unready = fault === UNREADABLE || isConfigFault(fault) && this.#isMet;
    return [{ check: "dns", message: `${what}: ${WAITING}. ${fix}`, unready }, ...route];
  }

  /** The first check can take seconds. A rolling update must not take the instance for ready meanwhile. */
  #presumedFault(): DnsFault | null {
    return this.#checkedAt === -Infinity && this.d.resolver.configFault?.() === UNREADABLE
      ? UNREADABLE
      : null;
  }

  get #isMet(): boolean {
    return this.#dns !== null && this.d.clock() - this.#metAt < NETWORK_FAULT_SHOWN_MS;
  }

  #set(fault: DnsFault | null, host: string): void {
    const before = this.#dns?.fault ?? null;
    this.#dns = fault === null ? null : { fault, host };
    if (fault === null) this.#metAt = -Infinity;
    if (fault !== before) this.onDnsChange(fault);
  }
}

const ourFault = (answer: Answer): DnsFault | null =>
  answer.kind === "fault" && answer.fault === "ours" ? answer.reason : null;
