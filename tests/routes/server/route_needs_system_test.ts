/** The compiler gives a handler only the services that its row states. Tests are not type-checked otherwise. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runProgram } from "../../support/within.ts";

Deno.test("a handler that uses a service which its row has not stated does not compile", async () => {
  const cwd = fileURLToPath(new URL("../../../", import.meta.url));
  const { code, stderr } = await runProgram(
    Deno.execPath(),
    ["check", "tests/routes/server/route_needs.ts"],
    {
      cwd,
      patienceMs: 300_000,
    },
  );
  assert.equal(code, 0, stderr);
});
