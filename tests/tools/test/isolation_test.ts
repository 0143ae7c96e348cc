/** The tests see neither the settings that a developer has exported, nor the data and secrets in their checkout. */
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Copy } from "../../../tools/copy.ts";
import { filesIn } from "../../../tools/test/project_files.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { linkProjectInto } from "../../support/clone.ts";
import { ROOT } from "../../support/runtime.ts";
import { parseConfig } from "../../support/settings.ts";
import { runProgram } from "../../support/within.ts";

function createFiles(folder: string, paths: string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), "");
  }
}

Deno.test("isolation: the runner passes on no exported setting, but other variables", async () => {
  await using place = await makePlace();
  const names = ["PM_STORE", "pm_port", "PYLOTA_KEY", "OTEL_SERVICE_NAME", "DENO_KV_ACCESS_TOKEN", "NPM_X"];
  const probe = join(place.folder, "probe.js");
  writeFileSync(
    probe,
    `console.log("seen:", ...${JSON.stringify(names)}.filter((name) => Deno.env.has(name)));`,
  );
  const args = ["task", "test", "tests/tools/test/verdict_test.ts", `--preload=${probe}`];
  const env = Object.fromEntries(names.map((name) => [name, "exported"]));
  const { code, stdout, stderr } = await runProgram(Deno.execPath(), args, { cwd: ROOT, env });
  assert.equal(code, 0, stderr);
  assert.match(stdout, /seen: NPM_X$/m);
});

Deno.test("isolation: listing, linking and copying a checkout leave out its data and its .env files", async () => {
  await using place = await makePlace();
  const checkout = join(place.folder, "checkout"), linked = join(place.folder, "linked");
  const source = [".env.example", "main.ts", "ops/defaults.env"];
  createFiles(checkout, [...source, ".env", "production.env", "data/pm.db"]);
  assert.deepEqual(filesIn(checkout), source);
  await linkProjectInto(linked, { root: checkout });
  assert.deepEqual(readdirSync(linked).sort(), ["main.ts", "ops"]);
  await using stack = new AsyncDisposableStack();
  const copy = stack.adopt(await Copy.of(checkout), (copy) => copy.remove());
  assert.deepEqual(readdirSync(copy.root).sort(), [".env.example", ".git", "main.ts", "ops"]);
});

Deno.test("isolation: parsed settings do not depend on a store under a relative path", async () => {
  await using place = await makePlace();
  createFiles(place.folder, ["pm.db", "pm.db.secrets.json"]);
  const parse = (PM_STORE: string) => () => parseConfig({ PM_ENV: "production", PM_STORE });
  assert.throws(parse(place.env.PM_STORE!), /pm\.db\.secrets\.json/);
  assert.throws(parse(relative(".", place.env.PM_STORE!)), /32 bytes in base64; generate one/);
});
