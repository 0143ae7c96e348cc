/** Programs that use the JavaScript and Python clients with their adapters, and the customers' command `pylota`. */
import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { CLI_PACKAGE, JAVASCRIPT_PACKAGE, PYTHON_PACKAGE } from "../../../../../clients/packages.ts";
import { ROOT } from "../../../../support/runtime.ts";
import { runCommands } from "../../../../support/toolchains.ts";
import { EXPRESS } from "../../programs/support/workspace.ts";
import { parseJson } from "../compare/outcome.ts";
import type { Json, Session } from "../run/session.ts";

/** Every warning that can raise does raise, as in an application's strict tests. */
const NODE = "node --throw-deprecation", PYTHON = "python -B -W error";
const PROGRAMS: readonly [program: string, file: string][] = [
  [NODE, "client.mjs"],
  [NODE, "adapters.mjs"],
  [PYTHON, "client.py"],
  [PYTHON, "adapters.py"],
];

export async function clients(s: Session): Promise<void> {
  await s.serve();
  await s.api("PUT", "/v1/event-types/order.paid", { schema: { type: "object", required: ["total"] } });
  await install(s);
  for (const [program, file] of PROGRAMS) {
    s.scene = file;
    const { failed, streams } = await s.run(file, { program });
    assert.ok(!failed, `${file} fails with ${s.build.version}:\n${streams?.stderr}`);
    for (const line of readFileSync(`${s.folder}/outcomes.jsonl`, "utf8").trim().split("\n")) {
      const { call, ...outcome }: Json = parseJson(line);
      s.record(call, outcome);
    }
  }
  s.scene = "clients";
  await s.requests("/js", 6);
  await s.requests("/py", 6);

  await s.api("PUT", "/v1/tenants/laptop", { name: "Laptop" });
  const program = "node cli/pylota.js",
    listener = s.start("listen $RECEIVER/laptop --tenant laptop", { program });
  await listener.process.says(/whsec_/);
  await s.api("POST", "/v1/events", { tenant: "laptop", type: "order.paid", data: { total: 1 } });
  await listener.process.says(/✓ 200/);
  await listener.end("SIGINT");
  await s.run("listen", { program, kind: "invalid" });
}

/** Installs the packages that the service offers. */
async function install({ folder, build, env }: Session): Promise<void> {
  cpSync(new URL("programs", import.meta.url), folder, { recursive: true });
  cpSync(`${ROOT}tests/runtimes/workers/outbox/support/sqlite_storage.ts`, `${folder}/sqlite_storage.mts`);
  const files = { "js.tgz": JAVASCRIPT_PACKAGE, "cli.tgz": CLI_PACKAGE, "py.whl": PYTHON_PACKAGE };
  for (const [name, client] of Object.entries(files)) {
    const response = await fetch(`${env.PYLOTA_URL}/${client.fileName(build.version)}`);
    writeFileSync(`${folder}/${name}`, await response.bytes());
  }
  await runCommands(
    `echo {} > package.json
    npm install --prefer-offline --no-audit --no-fund ./js.tgz ${EXPRESS}
    tar -xzf cli.tgz && mv package cli
    python -m zipfile -e py.whl .`,
    { cwd: folder },
  );
}
