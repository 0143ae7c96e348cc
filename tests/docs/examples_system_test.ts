/** The reference's examples send the same request in all three languages. */
import assert from "node:assert/strict";
import { Pylota } from "../../clients/js/index.js";
import { hasClientMethod } from "../../clients/names.ts";
import { curlOf, pythonOf, typescriptOf } from "../../routes/docs/reference/examples.ts";
import { needsPython, PYTHON } from "../support/python.ts";
import { program, ROOT } from "./support/blocks.ts";
import { operations } from "./support/operations.ts";

/** Keeps what each request asks for, and answers an empty list. */
function startRecorder() {
  const asked: string[] = [];
  const server = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen: () => {} }, async (request) => {
    const { pathname } = new URL(request.url), body = await request.text();
    asked.push(`${request.method} ${pathname} ${body === "" ? "" : JSON.stringify(JSON.parse(body))}`);
    const data = pathname.endsWith("/batch") ? JSON.parse(body).events.map(() => ({ event: {} })) : [];
    return Response.json({ data, next_cursor: null }, { headers: { "request-id": "req_1" } });
  });
  const url = `http://127.0.0.1:${server.addr.port}`;
  return { url, take: () => asked.splice(0), [Symbol.asyncDispose]: () => server.shutdown() };
}

Deno.test(needsPython("docs: an example sends the same in curl, TypeScript and Python"), async () => {
  const shown = (await operations()).filter(hasClientMethod);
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
  const ran = await program(PYTHON, ["-"], { env, stdin: python + shown.map(pythonOf).join("\n") });
  assert.equal(ran!.code, 0, ran!.text);
  assert.deepEqual(recorder.take(), wanted);
});
