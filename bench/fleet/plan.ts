/** The command line of `bench fleet`. A bad value is refused before anything is built. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import type { NodeBinary } from "../../tools/test/nodes.ts";
import { choiceOf, countOf, storesOf, SWITCH, TEXT } from "../flags.ts";
import { findNode, type Runtime, RUNTIMES, type Store } from "../sides.ts";
import { errors, hanging, workers } from "./phases/one_tenant.ts";
import type { Phase, Sizes } from "./phases/phase.ts";
import { resend } from "./phases/resend.ts";
import { announce, peak, quiet, steady, sustained } from "./phases/whole_fleet.ts";
import { MAX_TENANTS } from "./receivers/hosts.ts";
import { baselineOfFlags, type Build, WORKING_TREE } from "./service/packages.ts";

export const PHASES = {
  errors,
  hanging,
  workers,
  steady,
  peak,
  sustained,
  quiet,
  announce,
  resend,
} satisfies Record<
  string,
  Phase
>;
export type PhaseName = keyof typeof PHASES;

const FULL = { rounds: 3, tenants: 1_000, timePercent: 100, quietMs: 2_000 };
const QUICK = { rounds: 1, tenants: 100, timePercent: 10, quietMs: 0 };

const OPTIONS = {
  baseline: TEXT,
  "no-baseline": SWITCH,
  node: TEXT,
  only: TEXT,
  profile: TEXT,
  quick: SWITCH,
  rate: TEXT,
  rounds: TEXT,
  runtimes: TEXT,
  seed: TEXT,
  stores: TEXT,
  tenants: TEXT,
  "time-percent": TEXT,
};

export interface Setup {
  runtime: Runtime;
  store: Store;
}

export interface Plan extends Sizes {
  phases: PhaseName[];
  setups: Setup[];
  baseline: Build;
  builds: Build[];
  rounds: number;
  seed: number;
  /** The longest wait for an idle machine before a phase. */
  quietMs: number;
  /** The receivers always run on Node. */
  node: NodeBinary;
  /** The folder for profiles. */
  profiles: string | undefined;
}

/** Such as `node-postgres-now`. */
export const sideOf = ({ runtime, store }: Setup, build: Build): string => `${runtime}-${store}-${build}`;

export async function parsePlan(args: string[]): Promise<Plan> {
  const flags = parseArgs({ args, options: OPTIONS }).values;
  const { rounds, tenants: usualTenants, timePercent, quietMs } = flags.quick ? QUICK : FULL;
  const tenants = countOf("tenants", flags.tenants, usualTenants);
  if (tenants > MAX_TENANTS) throw new Error(`Cannot use --tenants ${tenants}: give at most ${MAX_TENANTS}.`);
  const known = Object.keys(PHASES) as PhaseName[];
  // `sustained` alone takes longer than all other phases together.
  const phases = choiceOf("only", flags.only, known) ?? known.filter((phase) => phase !== "sustained");
  if (flags.rate !== undefined && !phases.includes("sustained")) {
    throw new Error("Cannot use --rate: only the phase sustained takes it. Give --only sustained.");
  }
  const runtimes = choiceOf("runtimes", flags.runtimes ?? "node", RUNTIMES)!;
  if (flags.profile === "") throw new Error('Cannot use --profile "": give a folder.');
  const baseline = await baselineOfFlags(flags);
  return {
    baseline,
    phases,
    firstRate: flags.rate === undefined ? undefined : countOf("rate", flags.rate, 0),
    builds: flags["no-baseline"] ? [WORKING_TREE] : [baseline, WORKING_TREE],
    rounds: countOf("rounds", flags.rounds, rounds),
    seed: countOf("seed", flags.seed, 1),
    timeScale: countOf("time-percent", flags["time-percent"], timePercent) / 100,
    tenants,
    quietMs,
    setups: storesOf(flags.stores, ["postgres"]).flatMap((store) =>
      runtimes.map((runtime) => ({ runtime, store }))
    ),
    node: findNode(flags.node),
    profiles: flags.profile && resolve(flags.profile),
  };
}
