/** One scenario, killed at each of its commits. `crash_points_system_test.ts` has more scenarios and faults. */
import { FAST_SCRIPT, survivesEveryCrash } from "./crashes.ts";

Deno.test("outbox_at_least_once: a crash before or after any commit of one scenario loses and leaks nothing", async () => {
  await survivesEveryCrash(FAST_SCRIPT);
});
