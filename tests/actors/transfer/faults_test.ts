/** A transfer survives lost responses, restarts and damage, and finishes no import that differs from its source. */
import assert from "node:assert/strict";
import { checksumOf } from "../../../lib/store/transfer/page.ts";
import { expecting } from "../../e2e/process/support/api.ts";
import { contentsOf } from "./rows.ts";
import {
  FILLED_ROWS,
  filledKey,
  ignoredHold,
  interruption,
  named,
  ROWS_PER_PAGE,
  type Running,
  World,
} from "./support.ts";

const rowsOf = async (file: string) => (await contentsOf(file)).rows;

/** A proxy that ends the command at its third page. */
function interrupting(world: World, service: Running, path = "/import/pages"): string {
  let pages = 0;
  return world.proxy(
    service,
    async (at, body, forward) => at === path && ++pages > 2 ? interruption() : await forward(body),
  );
}

Deno.test("transfer: each request may lose its response, with a restart of the service behind it", async () => {
  await using world = new World();
  const file = await world.filledFile("source"),
    target = await world.start("target"),
    seen = new Set<string>();
  const url = world.proxy(target, async (path, body, forward) => {
    const response = await forward(body);
    if (path === "" || seen.has(path + body)) return response;
    seen.add(path + body);
    await target.restart();
    throw new Error("the response is lost");
  });
  const { result, error } = await world.copy(file, url);
  assert.deepEqual([error, result?.rows], [undefined, FILLED_ROWS]);
  assert.deepEqual(await contentsOf(target.file), {
    rows: await rowsOf(file),
    transfers: ["store.imported"],
  });
});

Deno.test("transfer: the same command resumes an import, which accepts nothing until then", async () => {
  await using world = new World();
  const file = await world.filledFile("source"), target = await world.start("target");
  assert.match((await world.copy(file, interrupting(world, target))).error!, /The same command resumes/);
  await target.restart();
  assert.match((await expecting(503, target.api("GET", "/v1/tenants"))).error.message, /being imported/);
  assert.match((await world.store("thaw", ["--store", target.url])).error!, /--discard-import/);
  let pages = 0;
  const counting = world.proxy(target, (path, body, forward) => {
    if (path === "/import/pages") pages++;
    return forward(body);
  });
  const { notices, result } = await world.copy(file, counting);
  assert.deepEqual([notices, pages, result.rows], [
    [named(counting), `Resuming after ${2 * ROWS_PER_PAGE} rows.`, ignoredHold(file)],
    2,
    FILLED_ROWS,
  ]);
  assert.deepEqual(await rowsOf(target.file), await rowsOf(file));
});

Deno.test("transfer: a resumed import starts over when its source has changed meanwhile", async () => {
  await using world = new World();
  const file = await world.filledFile("source"), target = await world.start("target");
  await world.copy(file, interrupting(world, target));
  {
    using kv = await Deno.openKv(file);
    await kv.delete(filledKey(0, 0));
  }
  assert.match((await world.copy(file, target.url)).notices.join(), /"app" is not the same.*starts over/);
  assert.deepEqual(await rowsOf(target.file), await rowsOf(file));
});

Deno.test("transfer: a discarded import leaves an empty service that runs", async () => {
  await using world = new World();
  const target = await world.start("target"), before = await rowsOf(target.file);
  await world.copy(await world.filledFile("source"), interrupting(world, target));
  assert.equal(
    (await world.store("thaw", ["--store", target.url, "--discard-import"])).result.state,
    "running",
  );
  assert.deepEqual(await contentsOf(target.file), { rows: before, transfers: ["store.import_discarded"] });
  await expecting(200, target.api("GET", "/v1/tenants"));
});

Deno.test("transfer: no service starts on a file whose import has not finished, and the command resumes it", async () => {
  await using world = new World();
  const before = await rowsOf(await world.filledFile("source"));
  const source = await world.start("source"), file = world.path("target");
  const { error } = await world.copy(interrupting(world, source, "/export"), file);
  assert.match(error!, /The source stays frozen.*pylota-webhooks store thaw --store api\+http/);
  await assert.rejects(world.start("target"), /a copy into it has not finished/);
  assert.match((await world.copy(source.url, file)).notices.join(), /Resuming/);
  assert.deepEqual(await rowsOf(file), before);
});

Deno.test("transfer: a page that is damaged on its way, in either direction, is sent again", async () => {
  await using world = new World();
  const before = await rowsOf(await world.filledFile("source"));
  const source = await world.start("source"), target = await world.start("target");
  const damageOnce = () => {
    let isDone = false;
    return (text: string): string => {
      if (isDone || !text.includes("row 7")) return text;
      isDone = true;
      return text.replace("row 7", "row 8");
    };
  };
  const [down, up] = [damageOnce(), damageOnce()];
  const from = world.proxy(
    source,
    async (_, body, forward) => new Response(down(await (await forward(body)).text())),
  );
  const { notices, error } = await world.copy(
    from,
    world.proxy(target, (_, body, forward) => forward(up(body))),
  );
  assert.equal(error, undefined);
  assert.match(notices.join("\n"), /it is damaged.*\n.*page\.checksum/);
  assert.deepEqual(await rowsOf(target.file), before);
});

Deno.test("transfer: an import with a changed, a missing or an extra row is not finished", async () => {
  await using world = new World();
  const file = await world.filledFile("source"), target = await world.start("target");
  type Rows = { key: string; value: string }[];
  const faults: ((rows: Rows) => unknown)[] = [
    (rows) => rows[5]!.value = "1",
    (rows) => rows.pop(),
    (rows) => rows.push({ key: '["zone"]', value: "1" }),
  ];
  for (const fault of faults) {
    const url = world.proxy(target, (path, body, forward) => {
      if (path !== "/import/pages") return forward(body);
      const sent = JSON.parse(body);
      if (sent.page.next === null) fault(sent.page.rows);
      sent.page.checksum = checksumOf(sent.page);
      return forward(JSON.stringify(sent));
    });
    assert.match(
      (await world.copy(file, url)).error!,
      /Cannot use the copy: A row of "(app|zone)" is not the same/,
    );
    await expecting(503, target.api("GET", "/v1/tenants"));
  }
});

Deno.test("U1: a copy leaves the version of an old store alone, and the target's service raises its own", async () => {
  await using world = new World();
  const file = await world.filledFile("source", 3),
    target = await world.start("target");
  assert.equal((await world.copy(file, target.url)).result?.rows, FILLED_ROWS);
  const schemaOf = async (file: string) => (await rowsOf(file)).find(([key]) => key[0] === "schema")![1];
  await target.restart();
  assert.deepEqual(await schemaOf(file), { version: 3, job_shards: 3 });
  assert.partialDeepStrictEqual(await schemaOf(target.file), { version: 10, job_shards: 3 });
});
