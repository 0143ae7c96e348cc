/** The README names only what exists. `readme_system_test.ts` and `start_system_test.ts` run its commands. */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { blocksOf, ROOT } from "./support/blocks.ts";
import { commandsOf, NPX } from "./support/readme.ts";

Deno.test("README: every task it names is there, and every version of Deno is the one", async () => {
  const versions = new Set<string>();
  for (const { code } of (await blocksOf("README.md")).filter(({ language }) => language === "sh")) {
    for (const line of code.split("\n")) {
      const version = NPX.exec(line)?.[1];
      if (version !== undefined) versions.add(version);
      const task = /deno\S* task (\S+)/.exec(line)?.[1];
      if (task !== undefined) assert.ok(task in config.tasks, line);
    }
  }
  assert.deepEqual([...versions], [Deno.version.deno]);
});

Deno.test("README: CI runs its test command beside its dev command", async () => {
  const [dev, test] = await commandsOf("Try it");
  assert.ok(
    (await Deno.readTextFile(`${ROOT}.ci/run`)).includes(`\ntests fast bash .ci/with_dev ${test} --\n`),
  );
  assert.match(await Deno.readTextFile(`${ROOT}.ci/with_dev`), new RegExp(`^env .* ${dev} .*&$`, "m"));
});

Deno.test("README: it is short, and its links to files lead somewhere", async () => {
  const text = await Deno.readTextFile(`${ROOT}README.md`);
  assert.ok(text.split("\n").length <= 121, "at most 120 lines: the rest belongs into the guides");
  for (const [, href] of text.matchAll(/\]\(([^)\s]+)\)/g)) {
    if (!href!.startsWith("https://")) await Deno.stat(`${ROOT}${href!.split("#")[0]}`);
  }
});
