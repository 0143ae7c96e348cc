/** The command line of `deno task bench`, and what it asks for. */
import { parseArgs } from "node:util";
import { whyNoPostgres } from "../../tests/support/postgres.ts";
import { choiceOf, countOf, runtimesOf, storesOf, SWITCH, TEXT } from "../flags.ts";
import { baselineOf } from "../fleet/service/packages.ts";
import { STANDARD } from "../named.ts";
import { STORES } from "../sides.ts";
import { HTTP_PHASES, LOADS } from "./loads.ts";
import type { HttpPlan } from "./run.ts";

const STANDARD_PHASES = ["http_key", "http", "http_100", "http_large", "http_tenants", "bytes"];

const SIZES = {
  full: { rounds: 5, n: 20_000, seconds: 10, quietMs: 6_000 },
  quick: { rounds: 1, n: 2_000, seconds: 1, quietMs: 0 },
};
/** Many short rounds tell more than a few long ones: what disturbs a machine comes and goes. */
const SIZES_AGAINST = {
  full: { rounds: 8, n: 10_000, seconds: 8, quietMs: 3_000 },
  quick: { rounds: 6, n: 3_000, seconds: 3, quietMs: 1_000 },
};

const OPTIONS = {
  quick: SWITCH,
  rounds: TEXT,
  only: TEXT,
  runtimes: TEXT,
  stores: TEXT,
  node: TEXT,
  events: TEXT,
  seconds: TEXT,
  /** Empty: the last release. */
  against: TEXT,
  bursts: TEXT,
} as const;

export type Flags = { quick?: boolean } & { [name in Exclude<keyof typeof OPTIONS, "quick">]?: string };

export function parseFlags(args: readonly string[]): Flags {
  if (args[0] === STANDARD) return { only: STANDARD, ...parseFlags(args.slice(1)) };
  // `parseArgs` has no optional values.
  const isBare = (arg: string, i: number) => arg === "--against" && (args[i + 1]?.startsWith("--") ?? true);
  return parseArgs({ args: args.map((arg, i) => isBare(arg, i) ? "--against=" : arg), options: OPTIONS })
    .values;
}

export async function planOf(flags: Flags): Promise<HttpPlan> {
  const isAgainst = flags.against !== undefined;
  if (flags.bursts !== undefined && !isAgainst) {
    throw new Error("Cannot use --bursts without --against: it compares two commits.");
  }
  const sizes = (isAgainst ? SIZES_AGAINST : SIZES)[flags.quick ? "quick" : "full"];
  const only = choiceOf("only", flags.only, [STANDARD, ...HTTP_PHASES])
    ?.flatMap((name) => name === STANDARD ? STANDARD_PHASES : name);
  const isWanted = (phase: string): boolean =>
    only?.includes(phase) ?? !(isAgainst && LOADS[phase]!.measures === "bytes");
  return {
    ...runtimesOf(flags),
    stores: storesOf(flags.stores, isAgainst || flags.quick || whyNoPostgres !== null ? ["file"] : STORES),
    phases: HTTP_PHASES.filter(isWanted),
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    n: countOf("events", flags.events, sizes.n),
    seconds: countOf("seconds", flags.seconds, sizes.seconds),
    bursts: countOf("bursts", flags.bursts, 1),
    quietMs: sizes.quietMs,
    baseline: flags.quick && !isAgainst ? null : await baselineOf(flags.against || undefined),
  };
}
