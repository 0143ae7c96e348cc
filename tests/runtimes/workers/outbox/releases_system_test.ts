/** This release's client sends what the client of every release has left in a Durable Object's outbox. */
import assert from "node:assert/strict";
import { mkdir } from "node:fs/promises";
import { RELEASES } from "../../../support/releases.ts";
import { keptFolder } from "../../../support/checkouts.ts";
import { ROOT } from "../../../support/runtime.ts";
import { runProgram } from "../../../support/within.ts";
import { UNKNOWN_TYPE, withRig } from "./support/rig.ts";

const ENTRY = "clients/js/durable_object.js";

const clientOf = (commit: string): Promise<string> =>
  keptFolder(`js_clients/${commit}`, async (folder) => {
    await mkdir(folder);
    await runProgram("git", ["archive", `--output=${folder}.tar`, commit, "clients/js"], { cwd: ROOT });
    assert.equal((await runProgram("tar", ["-xf", `${folder}.tar`, "-C", folder])).code, 0);
  });

for (const [release, commit] of Object.entries(RELEASES)) {
  const entry = await runProgram("git", ["ls-tree", commit, ENTRY], { cwd: ROOT });
  assert.equal(entry.code, 0, entry.stderr);
  if (entry.stdout === "") continue;
  Deno.test(
    `outbox: the parked, held and new events of ${release} are sent once and in order`,
    withRig(async (rig) => {
      const { Outbox } = await import(`file://${await clientOf(commit)}${ENTRY}`);
      rig.restart(undefined, Outbox);
      rig.emit("a", 1, UNKNOWN_TYPE);
      rig.emit("a", 2);
      await rig.advance(1);
      rig.emit("a", 3);
      assert.deepEqual([rig.accepted, rig.outbox.status().parked], [[], 1]);

      rig.restart();
      rig.emit("a", 4);
      await rig.register(UNKNOWN_TYPE);
      await rig.advance(60_000);
      assert.deepEqual([rig.accepted, rig.storage.alarm], [[1, 2, 3, 4], null]);
    }),
  );
}
