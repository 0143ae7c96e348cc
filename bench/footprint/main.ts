/**
 * `deno task bench footprint`: the package's memory and start-up times, on Node with PostgreSQL. Exits with 1 when a
 * target is missed, and with 2 when it cannot measure. `bench/README.md` explains the phases and the flags.
 */
import { parseArgs } from "node:util";
import { requireNamespace, runInNamespace } from "../fleet/namespace.ts";
import { buildReceivers } from "../fleet/receivers/client.ts";
import { baselineOf, buildPackage, WORKING_TREE } from "../fleet/service/packages.ts";
import { inFolder } from "../folder.ts";
import { conditions } from "../http/figures.ts";
import { postgresVersion } from "../http/run.ts";
import { judge } from "../measures.ts";
import { report } from "../report.ts";
import { choiceOf, countOf } from "../runtimes/flags.ts";
import { findNode } from "../runtimes/sides.ts";
import { type PhaseName, PHASES, type Plan } from "./phases.ts";
import { footprintMeasures } from "./targets.ts";

const TEXT = { type: "string" } as const;

async function parsePlan(args: string[]): Promise<Plan> {
  const flags = parseArgs({ args, options: { baseline: TEXT, node: TEXT, only: TEXT, rounds: TEXT } }).values;
  const phases = Object.keys(PHASES) as PhaseName[];
  return {
    phases: choiceOf("only", flags.only, phases) ?? phases,
    rounds: countOf("rounds", flags.rounds, 3),
    baseline: await baselineOf(flags.baseline),
    node: findNode(flags.node),
  };
}

/** @returns the exit code */
async function benchFootprint(plan: Plan): Promise<number> {
  await requireNamespace();
  const rounds = await inFolder(async (dir, signal) => {
    await buildReceivers(dir);
    for (const build of [plan.baseline, WORKING_TREE]) await buildPackage(build, dir);
    signal.throwIfAborted();
    return await runInNamespace(plan, dir, import.meta.resolve("./phases.ts"));
  });
  const versions = [`Node ${plan.node.version} and PostgreSQL ${await postgresVersion()}`];
  console.log(`\n${conditions(rounds.length, versions, ["footprint", ...Deno.args])}`);
  return report(judge(footprintMeasures(plan.baseline), rounds)).length > 0 ? 1 : 0;
}

try {
  Deno.exit(await benchFootprint(await parsePlan(Deno.args)));
} catch (error) {
  console.error((error as Error).message);
  Deno.exit(2);
}
