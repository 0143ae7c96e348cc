/** Installs each client from a service as the guide says, and sends the first page's event with it. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../../e2e/process/support/process.ts";
import { needsPython, PYTHON } from "../../support/python.ts";
import { BUILD_PATIENCE_MS } from "../../support/within.ts";
import { program } from "../support/blocks.ts";
import { codeWith } from "./support.ts";

const block = (text: string): Promise<string> => codeWith("docs/guides/clients.md", text);
const example = (text: string): Promise<string> => codeWith("docs/README.md", text);

Deno.test("docs: each client installs from the service, and sends an event", async (t) => {
  await using place = await makePlace();
  const PYLOTA_KEY = await platformKey(place.env);
  await using _service = await startService(place.env);
  const env = { PYLOTA_KEY, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, npm_config_audit: "false" };
  await expecting(201, makeApi(place.env.PM_PORT!, PYLOTA_KEY)("PUT", "/v1/event-types/order.paid", {}));

  async function follow(file: string, code: string, commands: string): Promise<void> {
    const cwd = await Deno.makeTempDir({ dir: place.folder });
    await Deno.writeTextFile(`${cwd}/${file}`, code);
    const ran = await program("sh", ["-euc", commands], { cwd, env, patienceMs: BUILD_PATIENCE_MS });
    assert.equal(ran!.code, 0, ran!.text);
  }

  const script = await example("new Pylota");
  await t.step("Node", async () => {
    await follow("send.mjs", script, `echo {} > package.json\n${await block("npm install")}node send.mjs`);
  });
  await t.step("Deno", async () => {
    const send = `'${Deno.execPath()}' run --allow-env --allow-net send.js`;
    await follow(
      "send.js",
      script.replace('"pylota"', '"./package/index.js"'),
      await block("tar -xz") + send,
    );
  });
  await t.step({
    ...needsPython("Python", "ensurepip"),
    async fn() {
      const install = `'${PYTHON}' -m venv .venv\n. .venv/bin/activate\n${await block("pip install")}`;
      await follow("send.py", await example("import os"), `${install}python send.py`);
    },
  });
});
