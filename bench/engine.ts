/**
 * One measured phase in a process of its own, so that memory and compiled code are its own:
 * `deno run -A bench/engine.ts <role> <options as JSON>`. Prints one JSON line.
 * Later commits run this file as it is here (`--against`): keep the command line, the options, what the found numbers
 * are called and how `receiver.ts` is asked; what is measured in another way gets another name.
 */
import { seed } from "./roles/backlog.ts";
import { beside } from "./roles/beside.ts";
import { memory } from "./roles/memory.ts";
import { missed } from "./roles/missed.ts";
import { noisy, steady } from "./roles/latency.ts";
import { backlog, drainShare, floodShare } from "./roles/shared.ts";
import { emit, outboxFlow, relay } from "./roles/outbox.ts";
import { append, drain, due, fan, flood, floodSpread } from "./roles/throughput.ts";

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

const ROLES: Record<string, (options: PhaseOptions) => Promise<Found>> = {
  append,
  flood,
  flood_spread: floodSpread,
  drain,
  fan,
  steady,
  calm: (options) => noisy(options, false),
  noisy: (options) => noisy(options, true),
  due,
  seed,
  memory,
  missed,
  flood_share: floodShare,
  backlog,
  drain_share: drainShare,
  beside,
  emit,
  relay,
  outbox_flow: outboxFlow,
};

if (import.meta.main) {
  const [name = "", options = "{}"] = Deno.args;
  const role = ROLES[name];
  if (role === undefined) {
    throw new Error(`Cannot run "${name}": the roles are ${Object.keys(ROLES).join(", ")}.`);
  }
  console.log(JSON.stringify(await role(JSON.parse(options))));
  Deno.exit(0);
}
