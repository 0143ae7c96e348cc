/** The table that loads one command agrees with the list of all commands. */
import assert from "node:assert/strict";
import { COMMANDS } from "../../../cli/commands/all.ts";
import { loadCommand } from "../../../cli/commands/load.ts";

Deno.test("load: every command is found, and an API command needs no host", async () => {
  const hosted: string[] = [];
  for (const { name, kind } of COMMANDS) {
    const loaded = await loadCommand([...name.split(" "), "--json"]);
    assert.equal(loaded?.command.name, name);
    if (kind === "api" && loaded.needsHost) hosted.push(name);
    if (kind !== "api" && kind !== "local") assert.ok(loaded.needsHost, name);
  }
  assert.deepEqual(hosted, ["import svix", "relay"]);
});

Deno.test("load: a line that only resembles a command names none", async () => {
  for (const args of [[], ["endpoints"], ["endpoints", "lis"], ["keys list"], ["send it"], ["serves"]]) {
    assert.equal(await loadCommand(args), undefined, args.join());
  }
});
