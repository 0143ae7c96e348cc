/** Two more ways to install. npm alone leaves the first without a command (`tools/build/global_git_install.ts`). */
import assert from "node:assert/strict";
import { join } from "node:path";
import manifest from "../../../package.json" with { type: "json" };
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { portOf, statusOf } from "../process/support/process.ts";
import { cloneInto } from "../../support/clone.ts";
import { inFolder } from "../../support/folder.ts";
import { makeMachine } from "./machine.ts";
import { gitInstall, installNpm, NPM_VERSIONS } from "./npm_versions.ts";

for (const version of NPM_VERSIONS) {
  Deno.test(`install: a global install from git leaves a working command, with npm ${version}`, {
    ignore: !hasNode(),
  }, () =>
    inFolder(async (folder) => {
      const clone = join(folder, "clone"), prefix = join(folder, "global");
      await cloneInto(clone);
      const machine = await makeMachine(folder, {
        node: requireNode().path,
        ...await installNpm(folder, version),
      });
      await machine.expect("npm", [
        ...gitInstall(clone),
        "--prefix",
        prefix,
        "--cache",
        join(folder, "empty-cache"),
      ]);
      const { stdout } = await machine.expect(join(prefix, "bin", "pylota-webhooks"), ["--version"]);
      assert.equal(stdout, `${manifest.version}\n`);
    }));
}

Deno.test("install: deno task install leaves a command that needs neither Node nor the clone", () =>
  inFolder(async (folder) => {
    const clone = join(folder, "clone"), root = join(folder, "root");
    await cloneInto(clone);
    const machine = await makeMachine(folder, { deno: Deno.execPath() });
    await machine.expect("deno", ["task", "--config", join(clone, "deno.json"), "install"], {
      DENO_INSTALL_ROOT: root,
    });
    await Deno.remove(clone, { recursive: true });
    await machine.expect(join(root, "bin", "pmail"), ["keys", "create", "--level", "platform"]);
    await Deno.stat(join(machine.home, "data", "pm.db"));
    await using service = machine.start(join(root, "bin", "pylota-webhooks"), ["serve", "--port", "0"]);
    assert.equal(await statusOf(`http://127.0.0.1:${await portOf(service)}/ready`), 200);
  }));
