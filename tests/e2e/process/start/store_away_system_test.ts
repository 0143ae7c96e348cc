/** A start waits for a store that is away, on an open port. What waiting cannot fix ends it. */
import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { freePort } from "../../../support/free_port.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually } from "../../../support/within.ts";
import { FIRST_KEY, makePlace, platformKey, run, spawn, statusOf } from "../support/process.ts";

const PASSWORD = "hunter2-hunter2";
const needsPostgres = { ignore: whyNoPostgres !== null };
const closedPostgres = () => `postgres://pylota:${PASSWORD}@127.0.0.1:${freePort()}/postgres`;

const isReady = (url: string) =>
  eventually("it is ready", async () => await statusOf(`${url}/ready`) === 200);

Deno.test("start: while PostgreSQL is down it responds 503, and then works", needsPostgres, async () => {
  const server = await sharedPostgres();
  await server.stop();
  const PM_STORE = server.url("postgres", `pylota:${PASSWORD}`);
  await using place = await makePlace({ PM_STORE, PM_FIRST_KEY: FIRST_KEY });
  await using service = spawn("start", place.env);
  await service.says(
    /"waiting_for_store","store":"postgres","host":"127.0.0.1:\d+","reason":"connection_refused"/,
  );

  const url = `http://127.0.0.1:${place.env.PM_PORT}`, headers = { authorization: `Bearer ${FIRST_KEY}` };
  const health = await (await fetch(`${url}/health`)).json();
  assert.equal(health.status, "ok");
  assert.match(health.notes[0], /waiting for its store/);
  for (const [method, path] of [["GET", "/ready"], ["POST", "/v1/events"], ["GET", "/console"]] as const) {
    const response = await fetch(url + path, { method, headers }), { error } = await response.json();
    assert.deepEqual([response.status, response.headers.get("retry-after")], [503, "5"], path);
    assert.deepEqual([error.code, error.retryable], ["unavailable", true]);
    assert.equal(error.request_id, response.headers.get("request-id"));
    assert.match(error.message, /database accepts no connection/);
    assert.doesNotMatch(error.message, /127\.0\.0\.1/, "anyone can read it");
  }
  const scrape = await (await fetch(`${url}/metrics`, { headers })).text();
  assert.match(scrape, /^store_unavailable{cause="unreachable"} 1$/m);
  assert.doesNotMatch(scrape, /^(?!store_unavailable)\w/m, "the key was not verified");
  assert.equal(await statusOf(`${url}/metrics`), 503);

  await server.go();
  await isReady(url);
  assert.deepEqual((await (await fetch(`${url}/v1/tenants`, { headers })).json()).data, []);
  const { code, stdout, stderr } = await service.end("SIGTERM");
  assert.equal(code, 0, stderr);
  assert.equal(stdout.match(/connection_refused/g)!.length, 1, stdout);
  assert.ok(!(stdout + stderr).includes(PASSWORD));
});

Deno.test("start: a database that does not exist ends the wait", needsPostgres, async () => {
  const server = await sharedPostgres();
  await server.stop();
  await using place = await makePlace({ PM_STORE: server.url("missing") });
  await using service = spawn("start", place.env);
  await service.says(/waiting_for_store/);
  await server.go();
  const { code, stderr } = await service.done();
  assert.equal(code, 1);
  assert.match(stderr, /^Cannot open the store: PostgreSQL at .* is not there/);
});

Deno.test("start: it waits for a file that another process keeps locked", async () => {
  await using place = await makePlace();
  await platformKey(place.env);
  using database = new DatabaseSync(place.env.PM_STORE!);
  database.exec("BEGIN EXCLUSIVE");
  await using service = spawn("start", place.env);
  const url = `http://127.0.0.1:${place.env.PM_PORT}`;
  await service.says(/"waiting_for_store","store":"file","reason":"locked"/);
  assert.equal(await statusOf(`${url}/ready`), 503);
  database.exec("ROLLBACK");
  await isReady(url);
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});

Deno.test("start: SIGTERM ends the wait with code 0", async () => {
  await using place = await makePlace({ PM_STORE: closedPostgres(), PM_LOG: "info" });
  await using service = spawn("start", place.env);
  await service.says(/waiting_for_store/);
  const { code, stdout, stderr } = await service.end("SIGTERM");
  assert.deepEqual([code, stderr], [0, ""]);
  assert.match(stdout, /"event":"stopped"/);
});

Deno.test("start: a port in use is not waited for, and a command waits for no store", async () => {
  await using place = await makePlace({ PM_STORE: closedPostgres() });
  using _taken = Deno.listen({ hostname: "127.0.0.1", port: Number(place.env.PM_PORT) });
  const [start, command] = await Promise.all([
    run("start", place.env),
    run("pylota-webhooks", place.env, ["keys", "create", "--level", "platform"]),
  ]);
  assert.deepEqual([start.code, command.code], [1, 1]);
  assert.match(start.stderr, /^Cannot listen on 127\.0\.0\.1:\d+[^]*PM_PORT/);
  assert.match(command.stderr, /accepts no connection/);
});

Deno.test("start: a file that is no store is not waited for", async () => {
  await using place = await makePlace();
  await Deno.writeTextFile(place.env.PM_STORE!, "These are not the pages of a database.\n".repeat(100));
  const { code, stderr } = await run("start", place.env);
  assert.equal(code, 1);
  assert.match(stderr, /^Cannot open the store file/);
});
