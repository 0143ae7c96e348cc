/**
 * From a fresh clone to a running service, as a user installs it: from the tarball and from git. That happens on this
 * machine's own Node, on the oldest one that runs the service itself, with npm 12, and on Node 20, which hands over to
 * Deno. The clone is gone before the command first runs.
 */
import assert from "node:assert/strict";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import manifest from "../../../package.json" with { type: "json" };
import { nodeBinaries } from "../../../tools/test/nodes.ts";
import { HAS_CHROMIUM, launch } from "../../routes/console/browser/support.ts";
import { commandsOf } from "../../docs/support/readme.ts";
import { makeApi } from "../process/support/api.ts";
import { portOf } from "../process/support/process.ts";
import { cloneInto } from "../../support/clone.ts";
import { inFolder } from "../../support/folder.ts";
import { sampled } from "../../support/sizes.ts";
import { needsToolchain, OLD_NODE } from "../../support/toolchains.ts";
import { firstUse } from "./first_use.ts";
import { checkLauncher } from "./launcher_checks.ts";
import { makeMachine, which } from "./machine.ts";
import { gitInstall, installNpm } from "./npm_versions.ts";

const SUPPORTED = nodeBinaries().at(-1)?.path;

Deno.test(
  "install: the tarball and a git URL give a working service, on this machine's Node and on older ones",
  {
    ignore: SUPPORTED === undefined || needsToolchain("install", "old-node").ignore || !HAS_CHROMIUM,
    sanitizeOps: false, // Playwright keeps pipes and timers
    sanitizeResources: false,
  },
  (t) =>
    inFolder(async (folder) => {
      const clone = join(folder, "clone"), own = which("node")!;
      await cloneInto(clone);
      const machineOf = (name: string, programs: Record<string, string>) =>
        makeMachine(join(folder, name), programs);
      const withNpm12 = { node: SUPPORTED!, ...await installNpm(folder) };
      const fromGit = {
        "this machine's Node": await machineOf("a", { node: own }),
        // Each install from git is a build.
        ...sampled({}, {
          "Node 24": await machineOf("b", withNpm12),
          "Node 20": await machineOf("f", { node: OLD_NODE }),
        }),
      };
      const fromTarball = {
        "this machine's Node": await machineOf("g", { node: own }),
        "Node 24": await machineOf("d", withNpm12),
        "Node 20": await machineOf("c", { node: OLD_NODE, deno: Deno.execPath() }),
      };

      // The README's own lines, in the clone.
      const prefix = join(folder, "global"), lines = await commandsOf("Install");
      await fromGit["this machine's Node"].expect("sh", ["-euc", ['cd "$0"', ...lines].join("\n"), clone], {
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
        for (const [node, machine] of Object.entries(machines)) {
          await t.step(`from ${source}, on ${node}`, async () => {
            const bin = join(machine.home, "node_modules", ".bin");
            const stderr = await firstUse(machine, join(bin, "pylota-webhooks"), browser);
            const { version, runtime } = JSON.parse(
              (await machine.expect(join(bin, "pmail"), ["--version", "--json"])).stdout,
            );
            assert.equal(version, manifest.version);
            assert.match(runtime, node === "Node 20" ? /^Deno / : /^Node /);
            const from = source === "git" ? "npm" : "the PATH";
            const notice = new RegExp(
              `^pylota-webhooks: Node \\S+ is older than 24\\.15, so this runs on ${runtime} from ${from}\\.\n$`,
            );
            assert.match(stderr, runtime.startsWith("Node") ? /^$/ : notice);
          });
        }
      }

      await t.step("the README's commands of 'Run' create a key and start the service", async () => {
        const machine = await machineOf("e", {
          node: SUPPORTED!,
          "pylota-webhooks": join(prefix, "bin", "pylota-webhooks"),
        });
        const [dev, create, serve, ...more] = await commandsOf("Run");
        assert.deepEqual(more, []);
        assert.deepEqual(await commandsOf("Commands", "docs/operate/command.md"), [create, serve]);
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

      await checkLauncher(
        t,
        join(installed, "dist", "bundle", "launcher", "main.js"),
        (name, programs) => machineOf(name, { node: OLD_NODE, ...programs }),
      );
    }),
);
