/** The reference's examples: each body is one that its route takes, and all three languages send the same request. */
import assert from "node:assert/strict";
import { Pylota } from "../../clients/js/index.js";
import { judgeUrl } from "../../lib/http/ssrf/url.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { allRoutes } from "../../routes/all.ts";
import { documentOf } from "../../routes/api/openapi.ts";
import { bodyOf, curlOf, type Operation, pythonOf, typescriptOf } from "../../routes/docs/examples.ts";
import type { RouteConfig } from "../../routes/server/services.ts";
import { program, ROOT } from "./support/blocks.ts";

const rows = allRoutes({ version: "", metricsOpen: false } as RouteConfig);

async function operations(): Promise<Operation[]> {
  // deno-lint-ignore no-explicit-any
  const { paths }: any = await documentOf(() => rows, "")(realTimers);
  return rows.map(({ method, path }) => ({ method, path, spec: paths[path][method.toLowerCase()] }));
}

Deno.test("docs: every example's body is one that its route takes", async () => {
  const all = await operations();
  const refused = rows.flatMap(({ method, path, body }, i) => {
    const error = body?.safeParse(bodyOf(all[i]!)).error;
    return error ? [`${method} ${path}: ${JSON.stringify(bodyOf(all[i]!))} ${error.message}`] : [];
  });
  assert.deepEqual(refused, []);
});

Deno.test("docs: an example's address is one that an endpoint may have", async () => {
  const post = (await operations()).find(({ method, path }) => `${method} ${path}` === "POST /v1/webhooks")!;
  const { url } = bodyOf(post) as { url: string };
  const rules = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set<string>() };
  assert.equal(judgeUrl(url, rules).ok, true, url);
});

/** Keeps what each request asks for, and answers an empty list. */
function startRecorder() {
  const asked: string[] = [];
  const server = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen: () => {} }, async (request) => {
    const { pathname } = new URL(request.url), body = await request.text();
    asked.push(`${request.method} ${pathname} ${body === "" ? "" : JSON.stringify(JSON.parse(body))}`);
    return Response.json({ data: [], next_cursor: null });
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  return { url, take: () => asked.splice(0), [Symbol.asyncDispose]: () => server.shutdown() };
}

Deno.test("docs: an example sends the same in curl, TypeScript and Python", async () => {
  const shown = (await operations()).filter(({ path }) => path.startsWith("/v1/"));
  await using recorder = startRecorder();
  const env = { PYLOTA_URL: recorder.url, PYLOTA_KEY: "pmk_test", PYTHONPATH: `${ROOT}clients/python` };

  const script = shown.map((operation) => `${curlOf(operation)} -sSf -o /dev/null`).join("\n");
  const curl = await program("sh", ["-eu"], { env, stdin: script });
  assert.equal(curl!.code, 0, curl!.text);
  const wanted = recorder.take();
  assert.equal(wanted.length, shown.length);

  const hooks = new Pylota(env.PYLOTA_KEY, { url: env.PYLOTA_URL });
  const silent = { log() {} };
  for (const [i, operation] of shown.entries()) {
    const code = typescriptOf(operation);
    await new Function("hooks", "console", `return (async () => { ${code} })()`)(hooks, silent);
    assert.deepEqual(recorder.take(), [wanted[i]], code);
  }

  const python =
    `import os\nfrom pylota import Pylota\nhooks = Pylota(os.environ["PYLOTA_KEY"], url=os.environ["PYLOTA_URL"])\n`;
  const ran = await program("python3", ["-"], { env, stdin: python + shown.map(pythonOf).join("\n") });
  assert.equal(ran!.code, 0, ran!.text);
  assert.deepEqual(recorder.take(), wanted);
});
