/** Which drills run, from the `DRILL_*` variables. */
import type { Runtime } from "../../support/runtime.ts";
import { FAULT_KINDS, type FaultKind } from "./faults.ts";

export interface DrillOptions {
  runtime: Runtime;
  seed: number;
  /** No fault begins after this time, once each kind has occurred. */
  minutes: number;
  faults: FaultKind[];
  eventsPerSecond: number;
  /** Also after a drill that passed. */
  keepLogs: boolean;
}

const RUNTIMES: Runtime[] = ["node", "deno"];
const DEFAULT_MINUTES: Record<Runtime, number> = { node: 30, deno: 10 };
const DEFAULT_EVENTS_PER_SECOND = 12;

export function drillsOf(env: Record<string, string>): DrillOptions[] {
  const integer = (name: string, least: number, fallback: number): number => {
    const text = env[name];
    if (!text) return fallback;
    if (/^\d{1,9}$/.test(text) && Number(text) >= least) return Number(text);
    throw new Error(`Cannot use ${name}=${text}: set it to a whole number from ${least}, of up to 9 digits.`);
  };
  const choice = <T extends string>(name: string, all: T[]): T[] => {
    const chosen = env[name] ? env[name].split(",") as T[] : all;
    if (chosen.every((one) => all.includes(one))) return chosen;
    throw new Error(`Cannot use ${name}=${env[name]}: set it to one or more of ${all}.`);
  };
  return choice("DRILL_RUNTIME", RUNTIMES).map((runtime) => ({
    runtime,
    seed: integer("DRILL_SEED", 0, 1),
    minutes: integer("DRILL_MINUTES", 0, DEFAULT_MINUTES[runtime]),
    faults: choice("DRILL_FAULTS", FAULT_KINDS),
    eventsPerSecond: integer("DRILL_RATE", 1, DEFAULT_EVENTS_PER_SECOND),
    keepLogs: integer("DRILL_KEEP_LOGS", 0, 0) > 0,
  }));
}
