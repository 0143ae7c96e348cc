/** A start while a KV Connect server is away. */
import assert from "node:assert/strict";
import { makePlace, run, spawn, statusOf } from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import { startKvConnect } from "../../../support/kv_connect/server.ts";
import { eventually } from "../../../support/within.ts";

Deno.test("start: it waits while KV Connect accepts no connection or responds 503", async () => {
  const port = freePort();
  const absent = startKvConnect({ port });
  await absent.stop();
  await using place = await makePlace(absent.env);
  await using service = spawn("start", place.env);
  await service.says(/"waiting_for_store","store":"remote","host":"127.0.0.1:\d+","reason":"unanswered"/);
  const ready = `http://127.0.0.1:${place.env.PM_PORT}/ready`;
  assert.equal(await statusOf(ready), 503);
  let calls = 0;
  const before = async () => calls++ === 0 ? new Response(null, { status: 503 }) : null;
  await using _store = startKvConnect({ port, before });
  await eventually("it is ready", async () => await statusOf(ready) === 200);
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});

Deno.test("start: a token that KV Connect refuses is not waited for, and the URL's credentials are not shown", async () => {
  await using store = startKvConnect({ before: async () => new Response(null, { status: 401 }) });
  await using place = await makePlace({ ...store.env, PM_STORE: store.url.replace("//", "//me:hunter2@") });
  const { code, stderr } = await run("start", place.env);
  assert.equal(code, 1);
  assert.match(stderr, /^Cannot open the remote store .*401/);
  assert.ok(!stderr.includes("hunter2"), stderr);
});
