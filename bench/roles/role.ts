/** A role is one measured phase. An engine runs one in a process of its own, on any runtime. */
import process from "node:process";

export interface PhaseOptions {
  /** The store, as `PM_STORE` names it; a file is made when it is not there. Or an application's database. */
  file: string;
  /** The receiver's origin. */
  origin: string;
  /** Events, or seeded rows. */
  n: number;
  /** Length of a phase that runs by time, seconds. */
  seconds: number;
  /** A second store, for `beside`. */
  other?: string;
  /** How many share the work; 1 unless said. */
  instances?: number;
  /** How many owners the events are of. */
  owners?: number;
  /** The endpoint keeps the order of each owner. */
  ordered?: boolean;
}

/** What a phase found, by name; numbers in the unit the name says. */
export type Found = Record<string, number>;

export type Roles = Record<string, (options: PhaseOptions) => Promise<Found>>;

/** Runs the role that the command line names, with its options as JSON. Prints one JSON line and exits. */
export async function runRole(roles: Roles): Promise<never> {
  const [name = "", options = "{}"] = process.argv.slice(2);
  const role = roles[name];
  if (role === undefined) {
    throw new Error(`Cannot run "${name}": the roles are ${Object.keys(roles).join(", ")}.`);
  }
  console.log(JSON.stringify(await role(JSON.parse(options))));
  process.exit(0);
}
