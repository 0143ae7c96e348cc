/** The limits of clients' connections. */
import { invariant } from "../errors.ts";
import { SECOND_MS } from "../limits.ts";

export const CONNECTION_LIMITS = {
  connections: 4_096,
  connectionsPerClient: 512,
  /** The same where an API's clients open a connection for each call at once (`ListenOptions.burstPrefix`). */
  burstPerClient: 3_584,
  /** From the start of a connection, or the first byte of a later request, to the end of the request's head. */
  headMs: 10 * SECOND_MS,
  /** The same to the end of its body. A handler gives a body less time, and says so in its answer. */
  requestMs: 60 * SECOND_MS,
  /** A client must take each piece of its answer within this time. */
  pieceMs: 30 * SECOND_MS,
  /** After the response, a client must send each piece of an unread body within this time. */
  lingerMs: 2 * SECOND_MS,
  /** How often deadlines are looked at. */
  lookEveryMs: SECOND_MS,
};
/**
 * The default of `PM_IDLE_TIMEOUT_SECONDS`. A proxy must be the first to close an idle connection, or it may send a
 * request into one that we are closing. Of the common ones, Google's load balancer keeps them longest: 600 s.
 */
export const IDLE_TIMEOUT_MS = 620 * SECOND_MS;
export const BODY_DEADLINE_MS = 30 * SECOND_MS;
invariant(
  CONNECTION_LIMITS.requestMs > CONNECTION_LIMITS.headMs + BODY_DEADLINE_MS,
  "a slow body is told why it is refused",
);
invariant(
  CONNECTION_LIMITS.burstPerClient + CONNECTION_LIMITS.connectionsPerClient <= CONNECTION_LIMITS.connections,
  "F1 (one client's burst leaves room for another client)",
);

/** The limits of a process that has file descriptors for only so many connections. */
export function limitsWithin(connections: number = CONNECTION_LIMITS.connections): typeof CONNECTION_LIMITS {
  const burstShare = CONNECTION_LIMITS.burstPerClient / CONNECTION_LIMITS.connections;
  return { ...CONNECTION_LIMITS, connections, burstPerClient: Math.floor(connections * burstShare) };
}
