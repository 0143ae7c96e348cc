/**
 * From a fresh clone to a running service, as a user installs it: from the tarball and from git. That happens with
 * this machine's npm, and with npm 12. The clone is gone before the command first runs.
 */
import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import manifest from "../../../package.json" with { type: "json" };
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { HAS_CHROMIUM, launch } from "../../routes/console/browser/support.ts";
import { commandsOf } from "../../docs/support/readme.ts";
import { makeApi } from "../process/support/api.ts";
import { portOf } from "../process/support/process.ts";
import { cloneInto } from "../../support/clone.ts";
import { inFolder } from "../../support/folder.ts";
import { sampled } from "../../support/sizes.ts";
import { needsToolchain, OLD_NODE } from "../../support/toolchains.ts";
import type { Ran } from "../../support/within.ts";
import { firstUse } from "./first_use.ts";
import { makeMachine } from "./machine.ts";
import { gitInstall, installNpm } from "./npm_versions.ts";

const KIT = new URL("../../../clients/js/testing.js", import.meta.url).href;

Deno.test(
  "install: the tarball and a git URL give a working service",
  {
    ignore: !hasNode() || needsToolchain("install", "old-node").ignore || !HAS_CHROMIUM,
    sanitizeOps: false, // Playwright keeps pipes and timers
    sanitizeResources: false,
  },
  (t) =>
    inFolder(async (folder) => {
      const clone = join(folder, "clone"), node = requireNode().path;
      await cloneInto(clone);
      const machineOf = (name: string, programs: Record<string, string>) =>
        makeMachine(join(folder, name), programs);
      const withNpm12 = { node, ...await installNpm(folder) };
      const fromGit = {
        "this machine's npm": await machineOf("a", { node }),
        // Each install from git is a build.
        ...sampled({}, { "npm 12": await machineOf("b", withNpm12) }),
      };
      const fromTarball = {
        "this machine's npm": await machineOf("c", { node }),
        "npm 12": await machineOf("d", withNpm12),
      };

      // The README's own lines, in the clone.
      const prefix = join(folder, "global"), lines = await commandsOf("Install");
      await fromGit["this machine's npm"].expect("sh", ["-euc", ['cd "$0"', ...lines].join("\n"), clone], {
        npm_config_prefix: prefix,
      });
      const tarball = join(folder, "package.tgz");
      await Deno.rename(join(clone, `${manifest.name}-${manifest.version}.tgz`), tarball);
      const sources = [
        ["git", fromGit, gitInstall(clone).filter((word) => word !== "--global")],
        ["the tarball", fromTarball, ["install", tarball]],
      ] as const;
      for (const [, machines, install] of sources) {
        for (const machine of Object.values(machines)) {
          await machine.expect("npm", [...install, "--prefix", "."]);
        }
      }
      await Deno.remove(clone, { recursive: true });

      await using browser = await launch();
      for (const [source, machines] of sources) {
        for (const [npm, machine] of Object.entries(machines)) {
          await t.step(`from ${source}, with ${npm}`, async () => {
            const bin = join(machine.home, "node_modules", ".bin");
            const stderr = await firstUse(machine, join(bin, "pylota-webhooks"), browser);
            const { version } = JSON.parse(
              (await machine.expect(join(bin, "pmail"), ["--version", "--json"])).stdout,
            );
            assert.equal(version, manifest.version);
            assert.equal(stderr, "");
          });
        }
      }

      await t.step("the README's commands of 'Run' create a key and start the service", async () => {
        const machine = await machineOf("e", {
          node,
          "pylota-webhooks": join(prefix, "bin", "pylota-webhooks"),
        });
        const [dev, create, serve, ...more] = await commandsOf("Run");
        assert.deepEqual(more, []);
        await using trying = machine.start("sh", ["-c", `exec ${dev}`], { PM_PORT: "0" });
        await trying.says(/^curl .*\n/m);
        assert.equal((await trying.end("SIGINT")).code, 0, trying.output);
        const [key] = /pmk_\w+/.exec((await machine.expect("sh", ["-c", create!])).stdout)!;
        await using service = machine.start("sh", ["-c", `exec ${serve}`], { PM_PORT: "0" });
        const port = await portOf(service);
        assert.equal((await makeApi(port, key)("GET", "/v1/tenants")).status, 200);
      });

      const installed = join(prefix, "lib", "node_modules", manifest.name);
      await t.step("it holds the docs and licences, and no tests, sources or dependencies", async () => {
        const files = await readdir(installed, { recursive: true });
        for (
          const file of [
            "docs/operate/deploy.md",
            ".env.example",
            "LICENSE",
            "dist/bundle/THIRD_PARTY_NOTICES.txt",
          ]
        ) {
          assert.ok(files.includes(file), file);
        }
        assert.deepEqual(
          files.filter((file) => /^(tests|node_modules)\b|\.(tsx?|node)$/.test(file)),
          [],
        );
      });

      await t.step(
        "an application on an older Node is told how its test kit can start the service",
        async () => {
          const command = join(prefix, "bin", "pylota-webhooks"),
            script = join(installed, manifest.bin["pylota-webhooks"]);
          const machine = await machineOf("f", { node: OLD_NODE, "pylota-webhooks": command });
          const startKit = (options: object): Promise<Ran> =>
            machine.run("node", [
              "--input-type=module",
              "--eval",
              `const { startService } = await import("${KIT}");
            await (await startService(${JSON.stringify(options)})).stop();`,
            ]);
          const refused = await startKit({});
          assert.match(refused.stderr, /Cannot start: Node 22\S+ is too old\. Put Node 26 or later first/);
          assert.ok(refused.stderr.includes(`/path/to/node ${script}\n`), refused.stderr);
          const started = await startKit({ command: [node, script] });
          assert.equal(started.code, 0, started.stderr);
        },
      );
    }),
);
