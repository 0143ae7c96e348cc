/** Runs the table of `cases.ts` over HTTP against each adapter, inside its real framework. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { Webhook } from "standardwebhooks";
import { buildPackage } from "../../../clients/archives.ts";
import { JAVASCRIPT_PACKAGE } from "../../../clients/packages.ts";
import { FRAMEWORKS } from "../../../clients/receiver_code.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { RELEASE } from "../../../lib/release.ts";
import { ROOT } from "../../docs/support/blocks.ts";
import { Process } from "../process/support/process.ts";
import { inFolder } from "../../support/folder.ts";
import { freePort } from "../../support/free_port.ts";
import { needsToolchain, PINNED_PYTHON, runCommands } from "../../support/toolchains.ts";
import { eventually, PATIENCE_MS } from "../../support/within.ts";
import { type Case, CASES, type Tag } from "./cases.ts";

const APPS = `${ROOT}tests/e2e/adapters/apps`;
const SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
const NEXT = "node_modules/next/dist/bin/next";
/** Each variable keeps Next.js off the network. */
const NEXT_ENV = { NEXT_TELEMETRY_DISABLED: "1", NEXT_IGNORE_INCORRECT_LOCKFILE: "1" };

interface App extends AsyncDisposable {
  url: string;
  /** The file to which the application appends each handler call and each line that the adapter logs. */
  journal: string;
}

async function start(
  cwd: string,
  [program, ...args]: string[],
  more: Record<string, string> = {},
): Promise<App> {
  const PORT = String(freePort()), journal = `${cwd}/journal.txt`;
  const env = { PORT, PYLOTA_SECRET: SECRET, JOURNAL: journal, ...more };
  const command = new Deno.Command(program!, {
    args,
    cwd,
    env,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
  const process = new Process(command.spawn()),
    stop = () => process[Symbol.asyncDispose]();
  try {
    await process.says(/Ready/);
  } catch (error) {
    await stop();
    throw error;
  }
  return { url: `http://127.0.0.1:${PORT}`, journal, [Symbol.asyncDispose]: stop };
}

async function post(url: string, { handler: type = "returns_nothing", request }: Partial<Case> = {}) {
  const data = "a".repeat(request === "largest" ? MAX_ENVELOPE_BYTES : 1);
  const isBare = request === "bare" || request === "bare_test";
  // With `flag` the body is a provider's own, whose field `test` is not the envelope's.
  const more =
    { test: { test: true, api_version: "1", occurred_at: "" }, flag: { test: true } }[String(request)];
  const body = JSON.stringify(isBare ? data : { type, data, ...more }, null, 1);
  const at = new Date(Date.now() - (request === "old" ? 3_600_000 : 0));
  const response = await fetch(url, {
    method: "POST",
    headers: {
      "content-type": "application/json",
      "connection": "close",
      "webhook-id": "evt_1",
      "webhook-timestamp": String(Math.floor(at.getTime() / 1_000)),
      ...request !== "unsigned" &&
        { "webhook-signature": new Webhook(SECRET).sign("evt_1", at, body) },
      ...isBare && { "webhook-event-type": type },
      ...request === "bare_test" && { "webhook-test": "true" },
      ...request === "challenge" && { "webhook-challenge": "abc" },
    },
    body: request === "changed" ? `${body} ` : body,
    redirect: "manual",
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  return { status: response.status, headers: response.headers, body: await response.text() };
}

async function check(app: App, path: string, tags: Tag[], row: Case): Promise<void> {
  const expected = tags.map((tag) => row.except?.[tag]).find(Boolean) ?? row;
  await Deno.writeTextFile(app.journal, "");
  const { status, headers, body } = await post(`${app.url}${path}/${row.route ?? "hook"}`, row);
  assert.equal(status, expected.status);
  if (expected.body) assert.match(body, expected.body);
  for (const [name, value] of Object.entries(expected.headers ?? {})) {
    assert.equal(headers.get(name), value);
  }
  if (row.request === "challenge") {
    assert.equal(
      headers.get("webhook-challenge-response"),
      new Webhook(SECRET).endpointVerificationResponse("abc"),
    );
  }
  if (row.logsLate) {
    await eventually("the log line", async () => await Deno.readTextFile(app.journal) !== "handled\n");
  }
  const journal = await Deno.readTextFile(app.journal);
  assert.deepEqual(journal.match(/^handled$/gm), row.unhandled ? null : ["handled"]);
  assert.match(journal.replace("handled\n", ""), expected.log ?? /^$/);
}

/** Reports all rows that fail. */
async function checkTable(app: App, path: string, tags: Tag[]): Promise<void> {
  const failures: string[] = [];
  for (const row of CASES.filter(({ only }) => only?.some((tag) => tags.includes(tag)) ?? true)) {
    const name = [row.handler, row.route, row.request].filter(Boolean).join(", ");
    await check(app, path, tags, row).catch((error) =>
      failures.push(`${name}: ${error.message.replace(/\s+/g, " ")}`)
    );
  }
  assert.ok(failures.length === 0, failures.join("\n"));
}

/** The code that the portal shows for this framework. */
const snippet = (framework: string): string =>
  FRAMEWORKS.find(({ id }) => id === framework)!.code({
    secretName: "PYLOTA_SECRET",
    type: "a.b",
    field: null,
  });

Deno.test("adapters: the JavaScript frameworks", (t) =>
  inFolder(async (cwd) => {
    await cp(APPS, cwd, { recursive: true });
    await Deno.writeFile(`${cwd}/pylota.tgz`, await buildPackage(JAVASCRIPT_PACKAGE, RELEASE));
    await runCommands("npm install --prefer-offline --ignore-scripts --no-audit --no-fund ./pylota.tgz", {
      cwd,
    });
    await using upstream = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) =>
      new Response("private", { status: Number(url.slice(-3)), headers: { "set-cookie": "session=1" } }));
    const env = { UPSTREAM: `http://127.0.0.1:${upstream.addr.port}`, ...NEXT_ENV };

    for (const errorHandler of ["default", "async"]) {
      await t.step(`Express with the ${errorHandler} error handler`, async () => {
        await using app = await start(cwd, ["node", "express_app.js", errorHandler], env);
        await checkTable(app, "", ["js", "node", "express"]);
      });
    }
    await t.step("Hono", async () => {
      await using app = await start(cwd, ["node", "hono_app.js"], env);
      await checkTable(app, "", ["js", "fetch", "hono"]);
    });

    await Deno.mkdir(`${cwd}/app/snippet`);
    await Deno.writeTextFile(`${cwd}/app/snippet/route.js`, snippet("next"));
    await runCommands(`unset PYLOTA_SECRET PYLOTA_KEY PYLOTA_URL; exec node ${NEXT} build`, { cwd, env });
    await using service = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ headers }) =>
      Response.json({ url: headers.get("authorization") }, { headers: { "request-id": "req_1" } }));
    await using app = await start(cwd, ["node", NEXT, "start", "--hostname", "127.0.0.1"], {
      ...env,
      PYLOTA_KEY: "pmk_runtime",
      PYLOTA_URL: `http://127.0.0.1:${service.addr.port}`,
    });
    await t.step("Next.js App Router", () =>
      checkTable(app, "", ["js", "fetch"]));
    await t.step("Next.js Pages Router", () =>
      checkTable(app, "/api", ["js", "node"]));
    await t.step(
      "Next.js runs the portal's snippet, and a client that was built without its key",
      async () => {
        assert.equal((await post(`${app.url}/snippet`)).status, 204);
        assert.match((await post(`${app.url}/portal`)).body, /Bearer pmk_runtime/);
      },
    );
  }));

const PYTHON_VIEWS: [Tag, string[]][] = [
  ["django", ["function", "async", "class", "async_class", "dispatch", "rest_function", "rest_class"]],
  ["flask", ["function", "async", "class"]],
  ["fastapi", ["function", "async", "method", "router"]],
];

for (const [framework, views] of PYTHON_VIEWS) {
  Deno.test(needsToolchain(`adapters: ${framework} in Python`, "python"), (t) =>
    inFolder(async (cwd) => {
      await Deno.writeTextFile(`${cwd}/snippet.py`, snippet(framework));
      await using app = await start(cwd, [PINNED_PYTHON, "-B", "-u", `${APPS}/${framework}_app.py`], {
        PYTHONPATH: `${ROOT}clients/python:${cwd}`,
      });
      for (const view of views) {
        await t.step(view, () => checkTable(app, `/${view}`, ["python", framework]));
      }
      if (framework !== "django") {
        return;
      }
      assert.equal((await post(`${app.url}/snippet`)).status, 204, "the portal's snippet needs no login");
      assert.equal((await post(`${app.url}/private`)).status, 302, "other views still need a login");
    }));
}
