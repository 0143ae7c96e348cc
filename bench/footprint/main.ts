/**
 * `deno task bench footprint`: the package's memory and start-up times, beside the last release's. Exits with 1 when a
 * limit is broken, and with 2 when it cannot measure. `bench/README.md` explains the phases and the flags.
 */
import { parseArgs } from "node:util";
import { measurePackages } from "../fleet/namespace.ts";
import { baselineOf, WORKING_TREE } from "../fleet/service/packages.ts";
import { conditions } from "../http/figures.ts";
import { postgresVersion } from "../databases.ts";
import { judge } from "../measures.ts";
import { report } from "../report.ts";
import { choiceOf, countOf, SWITCH, TEXT } from "../flags.ts";
import { findNode, RUNTIMES } from "../sides.ts";
import { type PhaseName, PHASES, type Plan } from "./phases.ts";
import { footprintMeasures } from "./targets.ts";

/** The minute includes one of the service's sweeps. */
const FULL = { rounds: 3, pending: 1_000_000, backlogSeconds: 60 };
const QUICK = { rounds: 1, pending: 20_000, backlogSeconds: 3 };
const OPTIONS = { baseline: TEXT, node: TEXT, only: TEXT, quick: SWITCH, rounds: TEXT, runtimes: TEXT };

async function parsePlan(args: string[]): Promise<Plan> {
  const flags = parseArgs({ args, options: OPTIONS }).values, sizes = flags.quick ? QUICK : FULL;
  const known = Object.keys(PHASES) as PhaseName[], chosen = choiceOf("only", flags.only, known);
  const runtimes = choiceOf("runtimes", flags.runtimes, RUNTIMES) ?? ["node"];
  if (chosen?.includes("commands") && !runtimes.includes("node")) {
    throw new Error('Cannot use --only "commands": that phase runs on Node. Add node to --runtimes.');
  }
  return {
    ...sizes,
    runtimes,
    phases: chosen ?? known.filter((phase) => phase !== "backlog"),
    rounds: countOf("rounds", flags.rounds, sizes.rounds),
    baseline: await baselineOf(flags.baseline),
    node: findNode(flags.node),
  };
}

/** @returns the exit code */
async function benchFootprint(plan: Plan): Promise<number> {
  const builds = [plan.baseline, WORKING_TREE];
  const rounds = await measurePackages({ ...plan, builds }, import.meta.resolve("./phases.ts"));
  const versions = [`Node ${plan.node.version} and PostgreSQL ${await postgresVersion()}`];
  if (plan.runtimes.includes("deno")) versions.unshift(`Deno ${Deno.version.deno}`);
  console.log(`\n${conditions(rounds.length, versions, ["footprint", ...Deno.args])}`);
  const measures = plan.runtimes.flatMap((runtime) => footprintMeasures(runtime, plan.baseline));
  return report(judge(measures, rounds)).length > 0 ? 1 : 0;
}

Deno.exit(await benchFootprint(await parsePlan(Deno.args)));
