/**
 * `deno task bench fleet`: the packaged service in production mode, with receivers that are many, slow, on HTTPS and
 * partly failing. Prints JSON lines and Markdown tables. Exits with 1 when a limit is broken, and with 2 when it
 * cannot measure. `bench/README.md` explains the phases and the flags.
 */
import { conditions } from "../http/figures.ts";
import { postgresVersion } from "../databases.ts";
import { measurePackages } from "./namespace.ts";
import { parsePlan, type Plan } from "./plan.ts";
import { reportFleet } from "./targets.ts";

/** @returns the exit code */
async function benchFleet(plan: Plan): Promise<number> {
  const rounds = await measurePackages(plan, import.meta.resolve("./rounds.ts"));
  let code = 0;
  for (const setup of plan.setups) {
    const { markdown, missed } = reportFleet(setup, rounds, plan.baseline);
    const runtime = setup.runtime === "node" ? `Node ${plan.node.version}` : `Deno ${Deno.version.deno}`;
    const store = setup.store === "postgres" ? `PostgreSQL ${await postgresVersion()}` : "a file";
    console.log(`\n${conditions(rounds.length, [`${runtime} and ${store}`], ["fleet", ...Deno.args])}`);
    console.log(`\n${markdown}\n`);
    for (const name of missed) console.log(`missed: ${name}`);
    if (missed.length > 0) code = 1;
  }
  return code;
}

Deno.exit(await benchFleet(await parsePlan(Deno.args)));
