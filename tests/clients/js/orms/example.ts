/** An ORM's example as its reader has it: a copy with the packed client, the command and an empty database. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { delimiter, dirname } from "node:path";
import { buildPackage } from "../../../../clients/archives.ts";
import { JAVASCRIPT_PACKAGE } from "../../../../clients/packages.ts";
import { Connection } from "../../../../lib/postgres/connection.ts";
import { RELEASE } from "../../../../lib/release.ts";
import { hasNode, requireNode } from "../../../../tools/test/nodes.ts";
import { blocksOf, program, ROOT } from "../../../docs/support/blocks.ts";
import { commandOf } from "../../../e2e/process/support/process.ts";
import { inFolder } from "../../../support/folder.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { runCommands } from "../../../support/toolchains.ts";

/** Options of a test of this example. It is ignored unless npm's cache has the example's packages. */
export async function needsExample(
  example: string,
  name: string,
): Promise<{ name: string; ignore: boolean }> {
  const cwd = `${ROOT}examples/postgres/${example}`;
  const isReady = whyNoPostgres === null && hasNode() &&
    (await program("npm", ["install", "--dry-run", "--offline", "--no-audit"], { cwd }))?.code === 0;
  return { name: `examples: ${name}${isReady ? "" : " (run .ci/install)"}`, ignore: !isReady };
}

const PROJECT = new URL("project/", import.meta.url);
const TSC = "npx tsc --ignoreConfig --noEmit --strict --skipLibCheck --module nodenext --types node " +
  "--allowImportingTsExtensions";

export interface Example {
  folder: string;
  db: Connection;
  /** The README's runnable block that contains this text. */
  block(text: string): string;
  run(commands: string, env?: Record<string, string>): Promise<string>;
  /** Runs `npm test`, then checks that its commit and its rollback did the same to the order as to the event. */
  test(): Promise<void>;
  /** Type-checks these files of `project/` with the example's own, and runs them. */
  check(...files: string[]): Promise<void>;
}

/** npm uses only its cache, which `.ci/install` fills. */
export function inExample(name: string, work: (example: Example) => Promise<void>): Promise<void> {
  return inFolder(async (parent) => {
    await using stack = new AsyncDisposableStack();
    const folder = `${parent}/${name}`, url = stack.use(await PgServer.start()).url();
    const db = stack.adopt(await Connection.open(url, postgresPorts), (one) => one.close());
    await cp(`${ROOT}examples/postgres/${name}`, folder, { recursive: true });
    const client = await buildPackage(JAVASCRIPT_PACKAGE, RELEASE);
    await Deno.writeFile(`${folder}/${JAVASCRIPT_PACKAGE.fileName(RELEASE)}`, client);
    const command = commandOf("pylota-webhooks").map((word) => `'${word}'`).join(" ");
    await Deno.writeTextFile(`${parent}/pylota-webhooks`, `#!/bin/sh\ncd "${ROOT}"; exec ${command} "$@"\n`, {
      mode: 0o755,
    });
    const env = {
      DATABASE_URL: url,
      PATH: [parent, dirname(requireNode().path), Deno.env.get("PATH")].join(delimiter),
      npm_config_audit: "false",
      npm_config_ignore_scripts: "true",
      npm_config_offline: "true",
      npm_config_update_notifier: "false",
      // Prisma sends no usage data, and downloads no schema engine, which `prisma generate` does not use.
      CHECKPOINT_DISABLE: "1",
      DO_NOT_TRACK: "1",
      PRISMA_SCHEMA_ENGINE_BINARY: "/bin/false",
    };
    const blocks = (await blocksOf(`examples/postgres/${name}/README.md`)).filter(({ mark }) =>
      /^in /.test(mark)
    );
    const block = (text: string) =>
      blocks.find(({ code }) => code.includes(text))!.code.replace(/postgres:\S+/, "$DATABASE_URL");
    const run: Example["run"] = (commands, more) =>
      runCommands(commands, { cwd: folder, env: { ...env, ...more } });
    await work({
      folder,
      db,
      block,
      run,
      async test() {
        const state = () =>
          db.rows("select state, (select string_agg(owner, ',') from pylota.outbox) as events from orders");
        assert.match(await run(block("npm test")), /pass 2\b/);
        assert.deepEqual(await state(), [{ state: "open", events: null }]);
        await run("node --test --test-name-pattern paying");
        assert.deepEqual(await state(), [{ state: "paid", events: "order-1001" }]);
      },
      async check(...files) {
        const { dependencies } = JSON.parse(await Deno.readTextFile(new URL("package.json", PROJECT)));
        await run(`npm install ${Object.entries(dependencies).map((pin) => pin.join("@")).join(" ")}`);
        for (const file of ["conformance.ts", ...files]) {
          await cp(new URL(file, PROJECT), `${folder}/${file}`);
        }
        await run(`${TSC} $(ls *.ts *.cts 2>/dev/null)`);
        for (const file of files) {
          // Node strips types, but does not compile `import x = require()`.
          const path = `${folder}/${file}`, source = await Deno.readTextFile(path);
          await Deno.writeTextFile(path, source.replace(/^import (\w+ = require)/gm, "const $1"));
          await run(`node ${file}`);
        }
      },
    });
  });
}
