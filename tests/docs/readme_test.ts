/** The README names only what exists. `readme_system_test.ts` and `start_system_test.ts` run its commands. */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { blocksOf } from "./support/blocks.ts";

Deno.test("README: every task that it names exists", async () => {
  const named = (await blocksOf("README.md")).flatMap(({ code }) =>
    code.match(/(?<=deno\S* task )\S+/g) ?? []
  );
  assert.ok(named.length > 0);
  assert.deepEqual(named.filter((task) => !(task in config.tasks)), []);
});
