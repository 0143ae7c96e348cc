/** Tells a start that failed because its store is away, which waiting can fix, from one that needs an operator. */
import { isPostgresUrl } from "../lib/postgres/address.ts";
import { ConnectionEnded, PgError } from "../lib/postgres/connection.ts";
import { PG_FAULTS, type PgFault, pgFaultOf } from "../lib/postgres/faults.ts";
import { OpenStoreError } from "../lib/store/open_store.ts";
import { sentencesOf, type StoreFault, storeFault } from "../lib/store/faults/store_fault.ts";

/** Why the store is away. Neither field names a host or a credential: `/ready` is public. */
export interface Outage {
  /** A code for the log. */
  reason: string;
  /** What is wrong and what to do, in sentences. */
  message: string;
}

const TRANSIENT_STORE_FAULTS: readonly StoreFault[] = ["locked", "held", "unanswered"];
const TRANSIENT_PG_FAULTS: readonly PgFault[] = [
  "connection_refused",
  "host_unknown",
  "timed_out",
  "not_ready",
  "no_server",
  "unavailable",
  "login_blocked",
  "no_connection_left",
  "locked",
];
/** Socket errors of a network that is not up yet, or of a proxy whose server is down. */
const NETWORK_ERRORS = /^E(CONNRESET|CONNABORTED|PIPE|(HOST|NET)(UNREACH|DOWN)|ADDRNOTAVAIL)$/;

export const outageOfFault = (fault: StoreFault): Outage => ({ reason: fault, message: sentencesOf(fault) });

/**
 * @param error what `createService` threw
 * @param store `PM_STORE`
 * @returns null when waiting cannot fix it
 */
export function outageOf(error: unknown, store: string): Outage | null {
  const opening = error instanceof OpenStoreError, cause = opening ? error.cause : error;
  const fault = storeFault(cause);
  const refusal = fault === "refused" ? (cause as Error).cause : null;
  if (refusal instanceof PgError) return postgresOutage(refusal);
  if (fault !== null) return TRANSIENT_STORE_FAULTS.includes(fault) ? outageOfFault(fault) : null;
  return opening && isPostgresUrl(store) ? postgresOutage(cause) : null;
}

function postgresOutage(error: unknown): Outage | null {
  const fault = pgFaultOf(error);
  // Any error that `pgFaultOf` does not know counts as a lost connection there, a newer schema included.
  const transient = fault === "connection_lost" ? isNetworkError(error) : TRANSIENT_PG_FAULTS.includes(fault);
  if (!transient) return null;
  const { what, fix } = PG_FAULTS[fault];
  return { reason: fault, message: `The store's database ${what}. ${fix}` };
}

function isNetworkError(error: unknown): boolean {
  if (error instanceof ConnectionEnded) return true;
  return error instanceof Error && "code" in error && NETWORK_ERRORS.test(String(error.code));
}
