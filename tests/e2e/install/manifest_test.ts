/** The runtimes and installers that the package expects. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { runInNewContext } from "node:vm";
import { manualFiles } from "../../docs/support/manual.ts";

Deno.test("package: its command refuses Bun in words, although Bun reports a supported Node", () => {
  const process = { versions: { node: "26.0.0", bun: "1.5.0" }, exitCode: 0 }, said: string[] = [];
  const source = Deno.readTextFileSync(new URL("../../../bin/pylota-webhooks.cjs", import.meta.url));
  const require = (name: string) => name === "process" ? process : createRequire(import.meta.url)(name);
  runInNewContext(source, { require, __dirname: "/", console: { error: (line: string) => said.push(line) } });
  assert.match(said.join(), /Cannot start: Bun is not supported/);
  assert.equal(process.exitCode, 1);
});

Deno.test("package: each command of the guides that gives npm a URL has the flag that npm 12 needs", () => {
  const root = new URL("../../../", import.meta.url);
  const commands = [...manualFiles(), "README.md", "clients/cli/README.md"]
    .flatMap((name) =>
      Deno.readTextFileSync(new URL(name, root)).match(/\bnp[mx] [^`\n]*(git\+|(https?:|URL)\S*\.tgz)/g) ?? []
    );
  assert.ok(commands.length > 0);
  for (const command of commands) assert.match(command, /--allow-git=all git\+|--allow-remote=all .*tgz/);
});
