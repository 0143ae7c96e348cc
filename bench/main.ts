/**
 * `deno task bench`: the figures the system is held to, each as a ratio within one run on one machine. Prints JSON lines
 * and tables. Exits 1 when a limit is broken, naming it, and 2 when it cannot measure. `bench/README.md` explains
 * the phases and these flags:
 *
 *   --only phase,…  --runtimes deno,node  --stores file,postgres  --node PATH
 *   --quick  --rounds N  --events N  --seconds N  --missed N  --bursts N
 *
 * `deno task bench standard` runs the phases that have limits under the standard load. Any other name runs another
 * benchmark (`named.ts`).
 *
 * `deno task bench --against [COMMIT]`: this working tree and another commit in turn, by default the last release.
 * Exits 1 when anything is more than 5 % worse, naming it. What the rounds are too far apart to tell is "unsure" and
 * fails nothing. What looks worse is measured once more.
 */
import "./crash.ts";
import { against } from "./against.ts";
import { baselineOf } from "./fleet/service/packages.ts";
import { inFolder } from "./folder.ts";
import { conditions, figuresTable } from "./http/figures.ts";
import { measureHttp } from "./http/run.ts";
import { httpMeasures } from "./http/targets.ts";
import { judge, type Line, MEASURES } from "./measures.ts";
import { runNamed, STANDARD } from "./named.ts";
import { report } from "./report.ts";
import { measureEngine } from "./suite/engine_rounds.ts";
import { type Flags, parseFlags, planOf } from "./suite/plan.ts";

/** The exit code. */
async function bench(flags: Flags): Promise<number> {
  const { http, engine } = planOf(flags), lines: Line[] = [];
  await inFolder(async (dir, signal) => {
    if (http.phases.length > 0) {
      const { rounds, versions } = await measureHttp(http, dir, signal);
      console.log(`\n${figuresTable(rounds)}\n\n${conditions(rounds.length, versions)}\n`);
      lines.push(...judge(httpMeasures(await baselineOf()), rounds));
    }
    if (engine.phases.length > 0) lines.push(...judge(MEASURES, await measureEngine(engine, dir, signal)));
  });
  return lines.length > 0 && report(lines).length > 0 ? 1 : 0;
}

try {
  const [name = STANDARD, ...args] = Deno.args;
  if (name !== STANDARD && !name.startsWith("-")) Deno.exit(await runNamed(name, args));
  const flags = parseFlags(Deno.args);
  Deno.exit(flags.against === undefined ? await bench(flags) : await against(flags.against, flags));
} catch (error) {
  console.error((error as Error).message);
  Deno.exit(2);
}
