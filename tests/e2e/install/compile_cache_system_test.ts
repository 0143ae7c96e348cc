/** When the package's command keeps a compile cache, where, and that V8 accepts it. */
import assert from "node:assert/strict";
import {
  appendFileSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { cachedBundle, NODE_MAIN } from "../../../tools/test/bundle_cache.ts";
import { requireNode } from "../../../tools/test/nodes.ts";
import { ON_NODE } from "../../runtimes/node/support.ts";
import { inFolder } from "../../support/folder.ts";
import { ROOT } from "../../support/runtime.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { makePlace, Process, spawnUnread, statusOf } from "../process/support/process.ts";

/** Creates a package whose program only prints a word. @returns runs a command, and tells whether the cache was used */
function createPackage(folder: string) {
  const bundle = join(folder, "dist/bundle/node");
  mkdirSync(bundle, { recursive: true });
  cpSync(`${ROOT}bin`, join(folder, "bin"), { recursive: true });
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  writeFileSync(join(bundle, "main.js"), 'console.log("ran");');
  return async (command: string, env: Record<string, string> = {}, warning?: string) => {
    const { code, stdout, stderr } = await runProgram(
      requireNode().path,
      [join(folder, "bin/pylota-webhooks.cjs"), command],
      { env: { ...env, NODE_DEBUG_NATIVE: "COMPILE_CACHE" }, clearEnv: true },
    );
    assert.deepEqual([code, stdout], [0, "ran\n"], stderr);
    assert.equal(/^Ignoring \w+/m.exec(stderr)?.[0], warning);
    return /main\.js was accepted/.test(stderr);
  };
}

Deno.test(
  "compile cache: the service's second start uses it, and a damaged one is replaced",
  ON_NODE,
  () =>
    inFolder(async (folder) => {
      const usesCache = createPackage(folder);
      assert.deepEqual([await usesCache("serve"), await usesCache("dev")], [false, true]);
      for (const file of readdirSync(join(folder, "dist/cache"), { recursive: true, withFileTypes: true })) {
        if (file.isFile()) writeFileSync(join(file.parentPath, file.name), "damaged");
      }
      assert.deepEqual([await usesCache("serve"), await usesCache("serve")], [false, true]);
    }),
);

Deno.test(
  "compile cache: Node's variables are obeyed, and the service starts where it cannot be written",
  ON_NODE,
  () =>
    inFolder(async (folder) => {
      const usesCache = createPackage(folder), elsewhere = { NODE_COMPILE_CACHE: join(folder, "elsewhere") };
      await usesCache("serve", { NODE_DISABLE_COMPILE_CACHE: "1" });
      await usesCache(
        "serve",
        { NODE_COMPILE_CACHE: join(folder, "package.json/x") },
        "Ignoring NODE_COMPILE_CACHE",
      );
      assert.deepEqual([await usesCache("serve", elsewhere), await usesCache("serve", elsewhere)], [
        false,
        true,
      ]);
      assert.ok(!existsSync(join(folder, "dist/cache")));
      writeFileSync(join(folder, "dist/cache"), "");
      assert.deepEqual([await usesCache("serve"), await usesCache("serve")], [false, false]);
    }),
);

Deno.test("compile cache: root writes nothing into another user's package", {
  ignore: ON_NODE.ignore || Deno.uid() !== 0,
}, () =>
  inFolder(async (folder) => {
    const usesCache = createPackage(folder);
    chownSync(join(folder, "dist/bundle/node/main.js"), 1993, 1993);
    await usesCache("serve");
    assert.ok(!existsSync(join(folder, "dist/cache")));
  }));

/** Runs a service, and visits pages that each load code after the heap's limits have changed. @returns its log */
async function serve(program: string[], env: Record<string, string>, pages: string[]): Promise<string> {
  const origin = `http://127.0.0.1:${env.PM_PORT}`;
  await using service = new Process(spawnUnread([...program, "serve"], env));
  await eventually("the service is ready", async () => await statusOf(`${origin}/ready`) === 200);
  for (const page of pages) assert.equal(await statusOf(origin + page), 200, page);
  return (await service.end("SIGTERM")).stderr;
}

const PAGES = ["/console", "/docs", "/openapi.json"];

Deno.test("compile cache: V8 rejects nothing that the service or a command wrote", ON_NODE, async () => {
  await using place = await makePlace();
  const cache = join(place.folder, "cache"), program = [requireNode().path, cachedBundle(NODE_MAIN)];
  const env = { ...place.env, NODE_COMPILE_CACHE: cache, NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
  const command = async (...args: string[]): Promise<string> => {
    await using process = new Process(spawnUnread([...program, ...args], env));
    const { code, stderr } = await process.done();
    assert.equal(code, 0, stderr);
    return stderr;
  };
  const createKey = ["keys", "create", "--level", "platform"];
  const cold = [
    await command("send", "--help"),
    await serve(program, env, PAGES),
    await command(...createKey),
  ];
  const written = readdirSync(cache, { recursive: true });
  const warm = [
    await serve(program, env, PAGES.toReversed()),
    await command(...createKey),
    await command("send", "--help"),
  ];
  for (const log of [...cold, ...warm]) assert.deepEqual(log.match(/\S+ was rejected/g), null);
  for (const log of warm) assert.match(log, /chunk-\w+\.js was accepted/);
  // Threads log nothing, so this shows that they keep no cache of their own.
  const logged = new Set([...cold, ...warm].join().match(/\S+(?= was (accepted|not initialized))/g));
  assert.equal(written.length, 1 + logged.size);
});

Deno.test("compile cache: V8 rejects nothing in the package's own cache", ON_NODE, async () => {
  await using place = await makePlace();
  const preload = join(place.folder, "enable.cjs");
  const program = [requireNode().path, "--require", preload, cachedBundle(NODE_MAIN)];
  const env = { ...place.env, NODE_COMPILE_CACHE: "", NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
  writeFileSync(preload, 'require("module").enableCompileCache(`${__dirname}/cache`);');
  await serve(program, env, PAGES);
  // The second service sees no collections, so its limits are sure to differ from the first one's.
  appendFileSync(preload, "PerformanceObserver.prototype.observe = () => {};");
  const log = await serve(program, env, PAGES);
  assert.deepEqual(log.match(/\S+ was rejected/g), null);
  assert.match(log, /chunk-\w+\.js was accepted/);
});
