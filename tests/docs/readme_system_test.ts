/**
 * Runs the README's tasks. `start_system_test.ts` runs the npm scripts, and `tests/e2e/install/install_system_test.ts` the commands
 * that install and run the package.
 */
import assert from "node:assert/strict";
import { program } from "./support/blocks.ts";
import { commandsOf, NPX } from "./support/readme.ts";

/** Tasks that take minutes. */
const NOT_RUN_HERE = new Set(["bench"]);
/** Each has a test of its own, which runs the task. */
const RUN_ELSEWHERE = new Set(["demo"]);

Deno.test("README: the short tasks do what they say, the long ones are named", async () => {
  for (const line of await commandsOf("From the clone")) {
    const task = /task (\S+)/.exec(line)![1]!;
    if (NOT_RUN_HERE.has(task) || RUN_ELSEWHERE.has(task)) continue;
    // The simulation's own tests run the many seeds.
    const short = line.replace(NPX, `${Deno.execPath()} `).replace(/--seeds \d+/, "--seeds 2");
    const ran = await program("sh", ["-c", short]);
    assert.equal(ran!.code, 0, `${line}\n${ran!.text}`);
  }
});
