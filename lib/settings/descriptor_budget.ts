/** Divides the process's file descriptors, so that neither clients nor receivers can use up those of the others. Pure. */
import { CONNECTION_LIMITS } from "../listen/limits.ts";

/** Attempts in flight over all tenants, unless `PM_MAX_IN_FLIGHT` is set. */
export const DEFAULT_MAX_ATTEMPTS = 4_096;
/** Sockets to name servers. */
export const DNS_SOCKETS = { udp: 32, tcp: 16 } as const;
/** For the runtime and its threads, the store, files, e-mail and DNS. */
const RESERVED = 144 + DNS_SOCKETS.udp + DNS_SOCKETS.tcp;
const RESERVED_PER_OUTBOX = 4;
/** What the API's clients get of the unreserved descriptors when there are too few. */
const INBOUND_SHARE = 0.4;
/** The other outbound sockets are idle, dial a host's second address, or read the rest of a response. */
const ATTEMPTS_SHARE = 0.75;
/** With a limit near `RESERVED`, the service still needs some connections to work at all. */
const MIN_CONNECTIONS = 16;

export interface DescriptorDemand {
  /** Null: `DEFAULT_MAX_ATTEMPTS`. */
  maxAttempts: number | null;
  outboxes: number;
}

export interface DescriptorBudget {
  limit: number;
  /** The lowest limit that reduces nothing. */
  needed: number;
  /** Connections of the API's clients. */
  inbound: number;
  /** Sockets to receivers, idle ones included. */
  outbound: number;
  attempts: number;
}

/** @param limitUpTo the process's limit. If that is above `enough`, it may return any number from `enough` up. */
export function divideDescriptors(
  { maxAttempts, outboxes }: DescriptorDemand,
  limitUpTo: (enough: number) => number,
): DescriptorBudget {
  const reserved = RESERVED + outboxes * RESERVED_PER_OUTBOX, { connections } = CONNECTION_LIMITS;
  const wanted = maxAttempts ?? DEFAULT_MAX_ATTEMPTS;
  const needed = reserved + connections + socketsFor(wanted);
  // A low PM_MAX_IN_FLIGHT must not shrink the room for idle connections.
  const limit = limitUpTo(Math.max(needed, reserved + connections + socketsFor(DEFAULT_MAX_ATTEMPTS)));
  const free = Math.max(MIN_CONNECTIONS, limit - reserved);
  const inbound = Math.min(
    connections,
    Math.max(Math.floor(free * INBOUND_SHARE), free - socketsFor(wanted)),
  );
  const outbound = free - inbound;
  return {
    limit,
    needed,
    inbound,
    outbound,
    attempts: Math.min(wanted, Math.floor(outbound * ATTEMPTS_SHARE)),
  };
}

const socketsFor = (attempts: number): number => Math.ceil(attempts / ATTEMPTS_SHARE);

/** What a limit that is too low costs, for the operator. Empty when the limit is high enough. */
export function descriptorNotes(budget: DescriptorBudget | null): string[] {
  if (budget === null || budget.limit >= budget.needed) return [];
  return [
    `The process may open only ${budget.limit} files, so it is limited to ${budget.attempts} concurrent attempts and ` +
    `${budget.inbound} client connections. The settings need a hard limit of ${budget.needed} (ulimit -n, LimitNOFILE).`,
  ];
}
