/**
 * `deno run -A bench/quick_start.ts`: how long the quick start takes in each language, from a clone with an empty Deno
 * cache to one's own event, verified. It exits with 1 if a language takes over a minute.
 */
import { MINUTE_MS, SECOND_MS } from "../lib/limits.ts";
import { LANGUAGES, sendOwnEvent, startLine } from "../tests/docs/support/quick_start.ts";
import { startClone } from "../tests/docs/support/terminal.ts";
import { makePlace } from "../tests/e2e/process/support/process.ts";

for (const language of LANGUAGES) {
  await using place = await makePlace();
  const began = performance.now();
  await using service = await startClone(place, await startLine());
  await sendOwnEvent(language, service, place.folder);
  const ms = performance.now() - began;
  console.log(`${language}: ${(ms / SECOND_MS).toFixed(1)} s`);
  if (ms > MINUTE_MS) Deno.exitCode = 1;
}
