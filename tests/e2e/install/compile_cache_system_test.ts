/** When the package's command keeps a compile cache, and where. */
import assert from "node:assert/strict";
import { chownSync, cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { requireNode } from "../../../tools/test/nodes.ts";
import { ON_NODE } from "../../runtimes/node/support.ts";
import { inFolder } from "../../support/folder.ts";
import { ROOT } from "../../support/runtime.ts";
import { runProgram } from "../../support/within.ts";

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
