/** Lock files that were made against release 0.4.0 install from this release's service, with empty caches. */
import assert from "node:assert/strict";
import { makePlace, startService } from "../../e2e/process/support/process.ts";
import { needsPython, python } from "../../support/python.ts";
import { BUILD_PATIENCE_MS, runProgram } from "../../support/within.ts";
import { SERVED_BY_0_4_0 } from "./served_by_0_4_0.ts";

Deno.test("packages: lock files survive the service's upgrade", async (t) => {
  await using place = await makePlace({ PM_CONSOLE_HOST: "hooks.example.com" });
  await using _service = await startService(place.env);
  const url = `http://127.0.0.1:${place.env.PM_PORT}`, cwd = place.folder;

  await t.step("npm ci, which names the current version", async () => {
    const dependencies = { "pylota": `${url}/client.tgz`, "pylota-cli": `${url}/cli.tgz` };
    const locked = (path: "/client.tgz" | "/cli.tgz") => ({
      version: "0.4.0",
      resolved: url + path,
      integrity: SERVED_BY_0_4_0[path],
    });
    const packages = {
      "": { dependencies },
      "node_modules/pylota": locked("/client.tgz"),
      "node_modules/pylota-cli": locked("/cli.tgz"),
    };
    await Deno.writeTextFile(`${cwd}/package.json`, JSON.stringify({ dependencies }));
    await Deno.writeTextFile(`${cwd}/package-lock.json`, JSON.stringify({ lockfileVersion: 3, packages }));
    const options = [
      "--cache",
      `${cwd}/cache`,
      "--fetch-retries=0",
      "--no-audit",
      "--no-update-notifier",
      "--loglevel=notice",
    ];
    const { code, stdout, stderr } = await runProgram("npm", ["ci", ...options], {
      cwd,
      patienceMs: BUILD_PATIENCE_MS,
    });
    assert.equal(code, 0, stdout + stderr);
    assert.match(stdout, /added 2 packages/);
    assert.match(stderr, /Version 0\.4\.0, kept for lock files\. The current one is \/pylota-\d/);
  });

  await t.step({
    ...needsPython("pip install --require-hashes", "pip"),
    async fn() {
      const path = "/pylota-0.4.0-py3-none-any.whl";
      await Deno.writeTextFile(
        `${cwd}/locked.txt`,
        `pylota @ ${url}${path} --hash=${SERVED_BY_0_4_0[path]}\n`,
      );
      const options = ["--no-index", "--no-cache-dir", "--disable-pip-version-check", "--target", "site"];
      const ran = await python(["-m", "pip", "install", ...options, "--require-hashes", "-r", "locked.txt"], {
        cwd,
      });
      assert.equal(ran.code, 0, ran.stdout + ran.stderr);
      assert.match(ran.stdout, /Successfully installed pylota-0\.4\.0/);
    },
  });
});
