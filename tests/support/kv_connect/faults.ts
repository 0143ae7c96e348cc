/** What can go wrong with a store that is reached over a network. */
import type { Rng } from "../../sim/rng.ts";

export interface Fault {
  on: "read" | "write" | "any";
  /** `before`: the store does nothing. `after`: it does what it was asked for, and only its answer is lost. */
  when: "before" | "after";
  /** The status that comes instead of the answer, 503 unless told. `never`: nothing ever comes. */
  answer?: number | "never";
  /** Which part of the calls it hits, 1 unless told. */
  share?: number;
  /** How many calls it hits, after which it is over. */
  count?: number;
}

/** How the store behaves. It may be changed at any time. */
export interface Conditions {
  /** How long a call takes: half of it passes before the store acts. */
  latencyMs: number;
  /** Every call is answered 503, and nothing is done. */
  down: boolean;
  fault: Fault | null;
}

export const FAIR: Conditions = { latencyMs: 0, down: false, fault: null };

/** What comes instead of a call's answer, or null. Counts the hit. */
export function strike(
  { fault }: Conditions,
  call: "read" | "write",
  when: Fault["when"],
  rng: Rng,
): number | "never" | null {
  if (fault === null || fault.when !== when || (fault.on !== "any" && fault.on !== call)) return null;
  if (fault.count === 0 || !rng.chance(fault.share ?? 1)) return null;
  if (fault.count !== undefined) fault.count--;
  return fault.answer ?? 503;
}
