/** What a phase is, and the sizes that all phases run with. */
import type { Found } from "../../measures.ts";
import type { Metered } from "../meter.ts";
import type { Host } from "../receivers/hosts.ts";

export interface Sizes {
  /** Of the fleet. Twice as many hang in the phase `hanging`. */
  tenants: number;
  /** Multiplies the length of every warm-up and measurement. */
  timeScale: number;
  /** The first rate that `sustained` tries. Absent: it starts below the rate that `peak` finds. */
  firstRate: number | undefined;
}

export interface PhaseContext extends Metered, Sizes {
  random(): number;
  /** Prints an intermediate result. */
  note(found: Found): void;
}

/** A phase gets new receivers, a new service and a new store, with a tenant for each of its hosts. */
export interface Phase {
  hosts(tenants: number): Host[];
  run(context: PhaseContext): Promise<Found>;
}

/** How long a phase waits for its last events. It is longer than any limit's delay. */
export const GRACE_MS = 3_000;
