/** A process that is paused just as a deadline passes. */
import assert from "node:assert/strict";
import { spawnDeno } from "../../e2e/process/support/process.ts";

/** V8 does not interrupt a sort of numbers. So the sort is a pause behind the last look at the clock. */
const PAUSED_AT_THE_END = `
import { runWithin } from "${new URL("../../../runtimes/shared/cpu_guard.ts", import.meta.url)}";
for (;;) {
  const numbers = Float64Array.from({ length: 5e6 }, Math.random);
  let looks = 0;
  await new Promise((resolve) => setTimeout(resolve));
  try {
    runWithin(50, () => 1, () => (looks++ > 0 && numbers.sort(), 0));
  } catch {
    // a busy machine has let the timeout come earlier
  }
}`;

Deno.test("it ends: a process whose caller was hit by the timeout does not live on without its promises", async () => {
  await using process = spawnDeno(["eval", PAUSED_AT_THE_END], {});
  const { code, stderr } = await process.done();
  assert.equal(code, 1);
  assert.match(stderr, /Cannot continue: the process was paused at a deadline/);
});
