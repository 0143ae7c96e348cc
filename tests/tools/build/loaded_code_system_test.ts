/** What a command of the Node bundle loads, in files and bytes, and how its stack traces read. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { cachedBundle, NODE_MAIN } from "../../../tools/test/bundle_cache.ts";
import { requireNode } from "../../../tools/test/nodes.ts";
import { asService } from "../../support/command_line.ts";
import { runLine } from "../../cli/commands/daily/support.ts";
import { makePlace, startService } from "../../e2e/process/support/process.ts";
import { ON_NODE } from "../../runtimes/node/support.ts";
import { type Ran, runProgram } from "../../support/within.ts";

const PRELOAD = import.meta.resolve("./report_loaded.mjs");
const MAX_LIGHT_BYTES = 250_000, MAX_SERVICE_BYTES = 3_700_000, MAX_SERVICE_FILES = 90;

const run = (line: string, env: Record<string, string> = {}): Promise<Ran> =>
  runProgram(requireNode().path, ["--import", PRELOAD, cachedBundle(NODE_MAIN), ...line.split(" ")], {
    env,
    clearEnv: true,
  });

function loadedBy({ stderr }: Ran): { files: number; code: string; hasUndici: boolean } {
  const { urls, hasUndici } = JSON.parse(/^loaded: (.*)/m.exec(stderr)![1]!);
  const code = urls.map((url: string) => readFileSync(new URL(url), "utf8")).join("");
  return { files: urls.length, code, hasUndici };
}

/** The source files in `code` whose names begin with a match. */
const sourcesIn = (code: string, start: RegExp): string[] =>
  code.match(new RegExp(`(?<=^// )(${start.source}).*`, "gm")) ?? [];

function assertLight(line: string, ran: Ran): void {
  const { code } = loadedBy(ran);
  assert.deepEqual(sourcesIn(code, /cli\/run\.ts|npm:zod|service\/|lib\/store\//), ["cli/run.ts"], line);
  assert.ok(code.length < MAX_LIGHT_BYTES, `${line} loads ${code.length} bytes`);
}

function apiWith(body: unknown): AsyncDisposable & { env: Record<string, string> } {
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => asService(Response.json(body)),
  );
  const env = { PYLOTA_URL: `http://127.0.0.1:${server.addr.port}`, PYLOTA_KEY: "key" };
  return { env, [Symbol.asyncDispose]: () => server.shutdown() };
}

Deno.test(
  "loaded code: version, help and completion are light, and print what the sources print",
  ON_NODE,
  async () => {
    for (const line of ["--version", "--help", "completion fish", "sned"]) {
      const ran = await run(line), expected = await runLine({}, line);
      assert.deepEqual([ran.code, ran.stdout], [expected.code, expected.out], line);
      assertLight(line, ran);
      assert.ok(!loadedBy(ran).hasUndici, line);
    }
  },
);

Deno.test(
  "loaded code: an API command loads no host, and schemas only if it uses them",
  ON_NODE,
  async () => {
    await using api = apiWith({ event: { id: "evt_1" }, endpoints: [], data: [], next_cursor: null });
    const lists = ["tenants", "keys", "events", "dlq", "audit"].map((group) => `${group} list`);
    const helps = ["status", "portal", "resend", "endpoints test", "alerts list", "verify"].map((name) =>
      `${name} --help`
    );
    for (const line of ["send acme order.paid {}", ...lists, ...helps]) {
      const ran = await run(line, api.env);
      assert.equal(ran.code, 0, ran.stderr);
      assertLight(line, ran);
    }
    for (const line of ["endpoints list", "endpoints create --help", "types list", "config diff --help"]) {
      const ran = await run(line, api.env);
      assert.equal(ran.code, 0, ran.stderr);
      assert.deepEqual(
        sourcesIn(loadedBy(ran).code, /service\/|runtimes\/node\/host|cli\/open_store/),
        [],
        line,
      );
    }
  },
);

Deno.test(
  "loaded code: a service that is ready has loaded few files, and no library of an unused feature",
  ON_NODE,
  async () => {
    await using place = await makePlace({});
    await using service = await startService(place.env, { runtime: "node", preload: PRELOAD });
    const { files, code, hasUndici } = loadedBy(await service.end("SIGTERM"));
    const unused =
      /npm:(postal-mime|htmlparser2|oauth4webapi|yaml|acorn|nodemailer|marked|pg)\/|cli\/(doctor|import|types)\//;
    assert.deepEqual(sourcesIn(code, unused), []);
    assert.ok(
      files < MAX_SERVICE_FILES && code.length < MAX_SERVICE_BYTES,
      `${files} files, ${code.length} bytes`,
    );
    assert.ok(!hasUndici);
  },
);

Deno.test("loaded code: every file of the bundle is ASCII", ON_NODE, () => {
  const folder = dirname(cachedBundle(NODE_MAIN));
  for (const name of readdirSync(folder).filter((name) => name.endsWith(".js"))) {
    const text = readFileSync(join(folder, name), "utf8");
    assert.equal(
      /[\u0080-\uffff].{0,60}/.exec(text)?.[0],
      undefined,
      `${name}: write this outside a tagged template`,
    );
  }
});

Deno.test(
  "loaded code: a stack frame names its function, and its line is one statement below its source's name",
  ON_NODE,
  async () => {
    await using api = apiWith({});
    const { stderr } = await run("tenants list", api.env);
    const [, name, url, line] = /^ +at (\S+) \((file:.+):(\d+):\d+\)$/m.exec(stderr) ?? assert.fail(stderr);
    const lines = readFileSync(new URL(url!), "utf8").split("\n").slice(0, Number(line));
    assert.equal(name, "Object.list");
    assert.match(lines.at(-1)!, /^[^;]*\.data\b[^;]*;$/);
    assert.equal(lines.findLast((text) => text.startsWith("// ")), "// cli/api.ts");
  },
);
