/**
 * `deno task bench`: the phases of the HTTP path, or the benchmark that the first argument names (`named.ts`). Exits
 * with 1 when a limit is broken, and with 2 when it cannot measure. `bench/README.md` explains the phases and the flags.
 */
import "./crash.ts";
import { inFolder } from "./folder.ts";
import { compare, reportChanges, worsePhases } from "./http/changes.ts";
import { conditions, figuresTable } from "./http/figures.ts";
import { type Flags, parseFlags, planOf } from "./http/plan.ts";
import { measureHttp } from "./http/run.ts";
import { COLUMNS, httpMeasures } from "./http/targets.ts";
import { judge } from "./measures.ts";
import { runNamed, STANDARD } from "./named.ts";
import { report } from "./report.ts";

/** @returns the names of the figures that break their limits */
async function benchHttp(flags: Flags): Promise<string[]> {
  const plan = await planOf(flags), isAgainst = flags.against !== undefined;
  const { rounds, versions } = await inFolder((dir, signal) =>
    measureHttp(plan, dir, signal, isAgainst ? worsePhases : () => [])
  );
  console.log(`\n${figuresTable(rounds)}\n\n${conditions(rounds.length, versions)}`);
  if (!isAgainst) return report(judge(httpMeasures(plan.baseline), rounds));
  return COLUMNS.flatMap(({ side, title }) => reportChanges(compare(side, rounds), plan.baseline!, title));
}

const [name = STANDARD, ...args] = Deno.args;
if (name !== STANDARD && !name.startsWith("-")) Deno.exit(await runNamed(name, args));
Deno.exit((await benchHttp(parseFlags(Deno.args))).length > 0 ? 1 : 0);
