/** How a DNS lookup fails, and whose fault that is (D4). Pure. */
import type { AttemptCause } from "../failures/attempt_causes.ts";

const NO_FALLBACK = "and no name server responds at 127.0.0.1";
const UPSTREAM = "Check the name servers in /etc/resolv.conf";

/** Faults of this machine's own configuration. Other instances need not have them. */
const CONFIG_FAULTS = {
  resolv_conf_missing: {
    what: `/etc/resolv.conf is missing, ${NO_FALLBACK}`,
    fix: "Create the file with a nameserver line, or fix its link.",
  },
  resolv_conf_unreadable: {
    what: `/etc/resolv.conf cannot be read, ${NO_FALLBACK}`,
    fix: "Make it a file that the service's user may read.",
  },
  resolv_conf_no_nameserver: {
    what: `/etc/resolv.conf has no nameserver line with an IP address, ${NO_FALLBACK}`,
    fix: "Add such a line.",
  },
  dns_not_permitted: {
    what: "The process has no permission for DNS queries",
    fix: "Allow it to use the network.",
  },
} as const;

/** Faults on our side, with words for the operator. They are public on `/health`, and name no host. */
export const DNS_FAULTS = {
  ...CONFIG_FAULTS,
  dns_unreachable: {
    what: "No DNS resolver responds",
    fix: `${UPSTREAM}, and that UDP and TCP port 53 get out.`,
  },
  dns_servfail: {
    what: "The DNS resolver answers SERVFAIL for every name",
    fix: `${UPSTREAM}, and that they reach their own upstream servers.`,
  },
  dns_refused: {
    what: "The DNS resolver answers REFUSED for every name",
    fix: `${UPSTREAM}: they must allow recursive queries from this machine, and have an upstream server.`,
  },
} as const;

export type ConfigFault = keyof typeof CONFIG_FAULTS;
export type DnsFault = keyof typeof DNS_FAULTS;

export const isConfigFault = (code: string): code is ConfigFault => Object.hasOwn(CONFIG_FAULTS, code);

/**
 * What a `Resolver` rejects with. The fault is that of the name's own servers (`name`: charged to the endpoint as
 * `dns`), or of our resolver (`ours`: charged to nobody, and `reason` says what is wrong).
 */
export class DnsFailure extends Error {
  constructor(
    readonly fault: "name" | "ours",
    message: string,
    readonly reason: DnsFault = "dns_unreachable",
    readonly attemptCause?: AttemptCause,
    readonly searchDomain?: string,
  ) {
    super(message);
  }
}
