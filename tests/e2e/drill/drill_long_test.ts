/** The drill on each runtime. docs/contributing/checks.md lists its variables. */
import assert from "node:assert/strict";
import { hasNode } from "../../../tools/test/nodes.ts";
import { whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { runDrill } from "./drill.ts";
import { drillsOf } from "./options.ts";

for (const options of drillsOf(Deno.env.toObject())) {
  const { runtime, minutes, seed } = options;
  Deno.test(
    `V1: after ${minutes} minutes of faults on ${runtime}, seed ${seed}, every event is accounted for`,
    { ignore: whyNoPostgres !== null || whyNoPgBouncer !== null || (runtime === "node" && !hasNode()) },
    async () => {
      const problems = await runDrill(options);
      assert.ok(problems.length === 0, problems.join("\n"));
    },
  );
}
