/** Why the store takes no events, as one of a few causes. They are the labels of the gauge `store_unavailable`. */
import { PG_FAULTS, type PgFault } from "../../postgres/faults.ts";
import type { Labels } from "../../runtime/instruments.ts";
import type { StoreFault } from "./store_fault.ts";

/** The faults of each cause. Any fault that is not listed counts as `unreachable`. */
const CAUSES: Readonly<Record<string, readonly (StoreFault | PgFault)[]>> = {
  unreachable: [],
  full: ["full", "disk_full"],
  out_of_connections: ["no_connection_left"],
  read_only: ["read_only"],
  login_refused: ["log_in_refused", "login_blocked"],
  locked: ["locked", "held"],
  refused: ["refused", "permission_denied", "sequence_denied", "database_error"],
  broken: ["broken", "not_installed", "no_database"],
};

/** What an instance knows of its store without asking it. */
export interface StoreHealth {
  /** The `StoreFault` or `PgFault` that keeps events from being committed, or null. */
  fault(): string | null;
  /** Connections that the database refuses because it has no more. */
  missingConnections(): number;
}

/** Sets every series of `store_unavailable`: that of the fault's cause to 1, and the others to 0. */
export function recordOutage(fault: string | null, set: (value: number, labels: Labels) => void): void {
  const causes = Object.keys(CAUSES);
  const found = fault &&
    (causes.find((cause) => CAUSES[cause]!.some((one) => one === fault)) ?? "unreachable");
  for (const cause of causes) set(cause === found ? 1 : 0, { cause });
}

export const describeShortage = (missing: number): string =>
  `Connections are short: the store's database refuses ${missing} of this instance's connections. ${PG_FAULTS.no_connection_left.fix}`;
