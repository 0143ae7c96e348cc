/** The launcher, which runs the package on Deno where Node is too old. Started directly, it does so on any Node. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { portOf, statusOf } from "../process/support/process.ts";
import type { Machine } from "./machine.ts";

export async function checkLauncher(
  t: Deno.TestContext,
  launcher: string,
  machineOf: (name: string, programs: Record<string, string>) => Promise<Machine>,
): Promise<void> {
  const machine = await machineOf("with deno", { deno: Deno.execPath() });

  await t.step(
    "launcher: the exit code and --env-file pass, and the user's own Deno project is left alone",
    async () => {
      await Deno.writeTextFile(join(machine.home, "deno.json"), "{ not JSON");
      await Deno.writeTextFile(
        join(machine.home, "package.json"),
        '{ "dependencies": { "absent": "1.0.0" } }',
      );
      await Deno.writeTextFile(join(machine.home, ".env"), "PM_STOER=a.db\r\n");
      assert.equal((await machine.run("node", [launcher, "keys", "craete"])).code, 2);
      const { code, stderr } = await machine.run("node", [launcher, "serve", "--env-file", ".env"]);
      assert.equal(code, 1);
      assert.match(stderr, /did you mean PM_STORE\?/);
      const left = Array.from(Deno.readDirSync(machine.home), ({ name }) => name);
      assert.deepEqual(left.sort(), [".env", "deno.json", "package.json"]);
    },
  );

  await t.step("launcher: the command learns of the env file's faults and conflicts", async () => {
    await Deno.writeTextFile(join(machine.home, ".env"), "PM_STORE=a.db\nPYLOTA_KEY=${KEY}\n");
    const run = (text: string) =>
      machine.run("node", [launcher, ...text.split(" "), "--env-file", ".env"], { PM_STORE: "b.db" });
    assert.match((await run("secrets export")).stderr, /line 1 names another store/);
    assert.match((await run("status")).stderr, /line 2: PYLOTA_KEY holds a \$ substitution/);
  });

  await t.step("launcher: when it is killed, the service ends too", async () => {
    await using service = machine.start("node", [launcher, "serve", "--port", "0"]);
    const port = await portOf(service);
    await service.end("SIGKILL"); // returns once Deno has closed the pipes that both share
    assert.equal(await statusOf(`http://127.0.0.1:${port}/ready`), null);
  });

  await t.step("launcher: with a Deno that is too old and no registry, it says what to install", async () => {
    const old = join(dirname(machine.home), "old-deno");
    await Deno.writeTextFile(old, `#!/bin/sh\necho '{"path":"/nowhere","version":"2.1.4"}'\n`, {
      mode: 0o755,
    });
    const offline = await machineOf("offline", { deno: old });
    const env = { npm_config_offline: "true", npm_config_cache: join(offline.home, "cache") };
    const { code, stdout, stderr } = await offline.run("node", [launcher, "--version"], env);
    assert.deepEqual({ code, stdout }, { code: 1, stdout: "" });
    assert.match(
      stderr,
      /the Deno on the PATH is 2\.1\.4, and npx did not get deno@.*Install Node 26 or later/,
    );
  });
}
