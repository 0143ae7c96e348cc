/** What the service loads late: its assets, and the code of the console and the docs. */
import assert from "node:assert/strict";
import { cp, rename } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { RELEASE } from "../../../lib/release.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { cachedBundle, NODE_MAIN } from "../../../tools/test/bundle_cache.ts";
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { startKvConnect } from "../../support/kv_connect/server.ts";
import { Platform } from "../../support/platform/platform.ts";
import { staticImports } from "../../support/static_imports.ts";
import { expecting, makeApi } from "./support/api.ts";
import { makePlace, portOf, Process, spawnUnread, startService } from "./support/process.ts";
import { SECRETS } from "./support/remote_place.ts";
import { assertServesAssets } from "./support/served_assets.ts";

Deno.test("assets: Deno serves them from source", async () => {
  await using place = await makePlace();
  await using _service = await startService(place.env, { runtime: "deno", entry: "main.ts" });
  await assertServesAssets(`http://127.0.0.1:${place.env.PM_PORT}`);
});

Deno.test("assets: Deno Deploy's entry serves them", async () => {
  await using store = startKvConnect();
  await using platform = new Platform({
    store,
    env: { ...SECRETS, PM_ENV: "production", PM_FIRST_KEY: mintKey("live", realRandom).text },
    idleMs: 60_000,
  });
  await assertServesAssets(`http://127.0.0.1:${platform.port}`);
});

Deno.test("assets: while the package's files are away, a load fails with its cause, and later it succeeds", {
  ignore: !hasNode(),
}, async () => {
  await using place = await makePlace({ PM_LOG: "info" });
  const main = cachedBundle(NODE_MAIN), installed = `${place.folder}/package`;
  await cp(dirname(main), installed, { recursive: true });
  const command = [requireNode().path, `${installed}/${basename(main)}`, "serve"];
  await using service = new Process(spawnUnread(command, place.env));
  const port = await portOf(service), call = makeApi(port, null);
  await expecting(200, call("GET", "/ready"));

  async function failsWithout(folder: string, parts: Record<string, string>): Promise<void> {
    await rename(folder, `${folder}.away`);
    for (const [path, part] of Object.entries(parts)) {
      const { status, text } = await call("GET", path);
      assert.equal(status, 503, path);
      assert.match(text, new RegExp(`Cannot load ${part}`));
      // The console's own error page is also for customers, so it has no advice for the operator.
      if (!path.startsWith("/console/")) assert.match(text, /restart the service/);
      assert.ok(!text.includes(place.folder), text);
      await service.says(new RegExp(`"load_failed","part":"${part}","reason":"E`));
    }
    await expecting(200, call("GET", "/ready"));
    await rename(`${folder}.away`, folder);
  }
  await failsWithout(installed, {
    "/console": "code/console",
    "/docs": "code/docs",
    "/openapi.json": "code/openapi",
  });
  await failsWithout(`${installed}/assets`, {
    "/docs": "docs/guides.json",
    [`/pylota-${RELEASE}.tgz`]: `clients/pylota-${RELEASE}.tgz`,
    "/console/assets/inter.woff2": "fonts/inter.woff2",
  });
  await assertServesAssets(`http://127.0.0.1:${port}`);
  await expecting(200, call("GET", "/openapi.json"));
});

Deno.test("assets: the service's start imports no page, no packer, no OpenAPI builder and no row of Svix's API", async () => {
  const late =
    /\.tsx$|^npm:(marked|highlight\.js|minisearch|fflate)@|\/openapi\/document\.ts$|\/svix\/dialect\/route\.ts$/;
  const imported = [...(await staticImports("service/create_service.ts")).keys()];
  assert.ok(imported.some((url) => url.endsWith("/routes/app.ts")));
  assert.deepEqual(imported.filter((url) => late.test(url)), []);
});
