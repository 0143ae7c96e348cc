/**
 * `deno run -A bench/quick_start.ts`: how long each quick start takes, from a clone with an empty Deno cache to one's
 * own event, verified. The guides promise a minute: it exits with 1 if one takes longer.
 */
import { MINUTE_MS, SECOND_MS } from "../lib/limits.ts";
import { QUICK_STARTS, sendOwnEvent, startLineOf } from "../tests/docs/support/quick_start.ts";
import { startClone } from "../tests/docs/support/terminal.ts";
import { makePlace } from "../tests/e2e/process/support/process.ts";

for (const guide of QUICK_STARTS) {
  await using place = await makePlace();
  const began = performance.now();
  await using service = await startClone(place, await startLineOf(guide));
  await sendOwnEvent(guide, service, place.folder);
  const ms = performance.now() - began;
  console.log(`${guide}: ${(ms / SECOND_MS).toFixed(1)} s`);
  if (ms > MINUTE_MS) Deno.exitCode = 1;
}
