/** The npm scripts, on a machine that has Node and no Deno. `tests/docs/start_system_test.ts` runs `npm run dev`. */
import assert from "node:assert/strict";
import { makePlace } from "../process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { ROOT } from "../../support/runtime.ts";
import { makeMachine, which } from "./machine.ts";

Deno.test("npm scripts: arguments, exit codes and signals pass through", async (t) => {
  await using place = await makePlace();
  const machine = await makeMachine(place.folder, { node: which("node")! });
  const argsOf = (script: string, ...args: string[]): string[] => ["--prefix", ROOT, script, "--", ...args];

  await t.step("npm start stops gracefully when npm alone gets SIGTERM", async () => {
    const port = String(freePort());
    await using service = machine.start("npm", argsOf("start", "--port", port), {
      ...place.env,
      PM_LOG: "info",
    });
    await service.says(new RegExp(`"event":"started".*"port":${port}`));
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    assert.match(service.output, /"event":"stopped"/);
  });

  await t.step("npm test runs the named tests, and fails when it cannot", async () => {
    const args = argsOf("test", "tests/e2e/install/manifest_test.ts", "--filter", "refuses Bun");
    assert.match((await machine.expect("npm", args)).stdout, /ok \| 1 passed/);
    assert.notEqual((await machine.run("npm", argsOf("test", "tests/nothing"))).code, 0);
  });
});
