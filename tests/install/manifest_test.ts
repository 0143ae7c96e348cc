/** The versions that the package repeats. */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import { PINNED_DENO } from "../../runtimes/launcher/find_deno.ts";

Deno.test("package: its version is the release's, and it is built and launched with the Deno that tests it", () => {
  assert.equal(manifest.version, config.version);
  assert.equal(PINNED_DENO, Deno.version.deno);
  assert.ok(manifest.scripts.prepare.includes(`deno@${PINNED_DENO} `));
  const scripts = Deno.readTextFileSync(new URL("../../tools/task.mjs", import.meta.url));
  assert.ok(scripts.includes(`PINNED_DENO = "${PINNED_DENO}"`));
});
