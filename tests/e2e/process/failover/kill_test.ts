/** One kill -9 of a real process. `kill_system_test.ts` and `kill_long_test.ts` kill more often. */
import { killUnderLoad } from "./kill_scenario.ts";

Deno.test("kill: nothing acknowledged is lost over one kill -9", async () => {
  await killUnderLoad({ kills: 1, everyMs: 0, events: [100, 200] });
});
