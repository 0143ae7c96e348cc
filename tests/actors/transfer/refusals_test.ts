/** A copy that cannot work is refused with the way out, before the source is frozen or a row is written. */
import assert from "node:assert/strict";
import { checksumOf, pack } from "../../../lib/store/transfer/page.ts";
import { expecting, listAll, makeEndpoint, makeTenant } from "../../e2e/process/support/api.ts";
import { freePort } from "../../support/free_port.ts";
import { contentsOf, newSecrets } from "./rows.ts";
import { named, type Running, World } from "./support.ts";

const stateOf = async ({ transfer }: Running): Promise<string> =>
  (await expecting(200, transfer("GET", "/v1/store"))).state;

Deno.test("transfer: secrets that differ are named, and a target in use is refused", async () => {
  await using world = new World();
  const { PM_MASTER_KEY, PM_KEY_PEPPER, PM_HASH_KEY } = newSecrets();
  const source = await world.start("source", { PM_MASTER_KEY_NEXT: PM_MASTER_KEY! });
  const used = await world.start("used");
  const other = await world.start("other", { PM_KEY_PEPPER: PM_KEY_PEPPER!, PM_HASH_KEY: PM_HASH_KEY! });
  await makeTenant(used.api, "acme");
  const table: [to: string, error: RegExp][] = [
    [other.url, /differ in PM_MASTER_KEY_NEXT, PM_KEY_PEPPER, PM_HASH_KEY\. Give the target the source's/],
    [world.path("new"), /differ in PM_MASTER_KEY_NEXT\./],
    [used.url, /holds more than API keys.*Name a service with a new store/],
    [source.url, /must not be the same service/],
    [`api+http://127.0.0.1:${freePort()}`, /Cannot reach .* Check the URL/],
    [`${used.url}/elsewhere`, /status 404\. Check the URL/],
    ["api+ftp://127.0.0.1", /--to must name a service like this/],
    ["api+http://me:hunter2@127.0.0.1", /--to must hold no credentials: set PM_TRANSFER_KEY$/],
    [used.url.slice(4), /DENO_KV_ACCESS_TOKEN is not set.*api\+https:/],
  ];
  for (const [to, error] of table) assert.match((await world.copy(source.url, to)).error!, error);
  const args = ["--from", source.url, "--to", world.path("new")], { PM_TRANSFER_KEY } = world.env;
  assert.match((await world.store("copy", args, {})).error!, /PM_TRANSFER_KEY is not set/);
  assert.match((await world.store("copy", args, newSecrets())).error!, /lacks store:transfer/);
  assert.match(
    (await world.store("copy", args, { PM_TRANSFER_KEY: PM_TRANSFER_KEY! })).error!,
    /not set: PM_MASTER_KEY, PM_KEY_PEPPER, PM_HASH_KEY/,
  );
  assert.match((await world.copy(source.url, used.url, "--replace", "--yes")).error!, /never overwritten/);
  assert.deepEqual(await Promise.all([source, used, other].map(stateOf)), ["running", "running", "running"]);
  assert.deepEqual((await contentsOf(source.file)).transfers, []);
});

Deno.test("transfer: a store of a newer release, or one whose secrets the command lacks, is refused", async () => {
  await using world = new World();
  const target = await world.start("target"), source = await world.start("source");
  const newer = world.proxy(source, async (_, body, forward) => {
    const status = await (await forward(body)).json();
    return Response.json({ ...status, schema: { version: 99 } });
  });
  assert.match((await world.copy(newer, target.url)).error!, /store of version 99.*Upgrade the target/);

  const foreign = await world.start("foreign", { ...newSecrets(), PM_ALLOWED_TARGETS: "127.0.0.1:9" });
  await makeEndpoint(foreign.api, null, "http://127.0.0.1:9/in");
  await foreign.service.stop();
  assert.match((await world.copy(foreign.file, target.url)).error!, /not encrypted with this PM_MASTER_KEY/);
  assert.equal(await stateOf(target), "running");
});

Deno.test("transfer: a service moves between two running services and back, which takes --replace", async () => {
  await using world = new World();
  const a = await world.start("a"), b = await world.start("b");
  await makeTenant(a.api, "acme");
  const key = { name: "any", level: "platform", permissions: ["audit:read"] };
  await expecting(201, b.api("POST", "/v1/keys", key, { "idempotency-key": "once" }));
  await b.service.sweep();
  const { result, error } = await world.copy(a.url, b.url);
  assert.equal(error, undefined);
  const again = await world.copy(a.url, b.url);
  assert.deepEqual([again.result.rows, again.notices], [result.rows, [
    named(a.url),
    named(b.url),
    "This copy had finished before.",
  ]]);
  assert.deepEqual((await listAll(b.api, "/v1/keys")).map(({ name }) => name), ["first key", "first key"]);
  await makeTenant(b.api, "globex");

  const alias = world.proxy(a, (_, body, forward) => forward(body));
  assert.match((await world.copy(a.url, alias, "--replace", "--yes")).error!, /into itself/);
  assert.match((await world.copy(b.url, a.url)).error!, /the target is frozen.*add --replace/);
  assert.equal(await stateOf(b), "running");
  assert.match((await world.copy(b.url, a.url, "--replace")).error!, /deletes every row.*--yes/);
  assert.equal((await world.copy(b.url, a.url, "--replace", "--yes")).error, undefined);
  assert.deepEqual((await listAll(a.api, "/v1/tenants")).map(({ slug }) => slug), ["globex", "acme"]);
});

Deno.test("transfer: a service that was tried out is replaced once it is frozen", async () => {
  await using world = new World();
  const a = await world.start("a"), b = await world.start("b");
  await Promise.all([makeTenant(a.api, "acme"), makeTenant(b.api, "trial")]);
  assert.equal((await world.store("freeze", ["--store", b.url])).result.state, "frozen");
  assert.equal((await world.copy(a.url, b.url, "--replace", "--yes")).error, undefined);
  assert.deepEqual((await listAll(b.api, "/v1/tenants")).map(({ slug }) => slug), ["acme"]);
});

Deno.test("transfer: a source that is thawed during the copy is not imported", async () => {
  await using world = new World();
  const a = await world.start("a"), b = await world.start("b");
  const url = world.proxy(a, async (path, body, forward) => {
    const response = await forward(body);
    if (path === "/export" && JSON.parse(body).digests) await a.transfer("POST", "/v1/store/thaw");
    return response;
  });
  assert.match((await world.copy(url, b.url)).error!, /Cannot continue the transfer: it has ended/);
  assert.equal(await stateOf(b), "importing");
});

Deno.test("transfer: data that reaches the target while its instances stop is kept, and ends the import", async () => {
  await using world = new World();
  const target = await world.start("target");
  let isWritten = false;
  const url = world.proxy(target, async (path, body, forward) => {
    const response = await forward(body);
    if (path !== "/import" || isWritten) return response;
    using kv = await Deno.openKv(target.file);
    isWritten = (await kv.set(["app"], "late")).ok;
    return response;
  });
  assert.match((await world.copy(await world.filledFile("source"), url)).error!, /holds more than API keys/);
  await expecting(200, target.api("GET", "/v1/tenants"));
  assert.deepEqual((await contentsOf(target.file)).rows[0], [["app"], "late"]);
});

Deno.test("transfer: a malformed or misplaced page is refused, and no row of it is written", async () => {
  await using world = new World();
  const { transfer, file } = await world.start("target");
  const { schema, secrets } = await expecting(200, transfer("GET", "/v1/store"));
  let status;
  for (let step = 0; step < 3; step++) {
    status = await expecting(200, transfer("POST", "/v1/store/import", { source: "s", schema, secrets }));
  }
  const { transfer_id } = status, before = await contentsOf(file), good = { key: pack(["a"]), value: "1" };
  const send = (row: typeof good, after: string | null = null, id = transfer_id) => {
    const page = { after, next: null, read_at: 0, rows: [good, row] };
    return transfer("POST", "/v1/store/import/pages", {
      transfer_id: id,
      page: { ...page, checksum: checksumOf(page) },
    });
  };
  const rows: [key: string, value: string, path: string][] = [
    [pack(["schema"]), "1", "page.rows.1.key"],
    [pack(["local_secrets"]), "1", "page.rows.1.key"],
    ["[]", "1", "page.rows.1.key"],
    ["[{}]", "1", "page.rows.1.key"],
    [pack(["b"]), "{", "page.rows.1.value"],
    [pack(["b"]), `${"[".repeat(100_000)}{"$":"undefined"}${"]".repeat(100_000)}`, "page.rows.1.value"],
    [pack(["b"]), pack("x".repeat(70_000)), "page.rows"],
  ];
  for (const [key, value, path] of rows) {
    assert.equal((await expecting(400, send({ key, value }))).error.details.errors[0].path, path);
  }
  await expecting(409, send(good, pack(["0"])));
  await expecting(409, send(good, null, "another"));
  await expecting(409, transfer("POST", "/v1/store/import/finish", { transfer_id }));
  await expecting(409, transfer("POST", "/v1/store/export", { transfer_id }));
  await expecting(409, transfer("POST", "/v1/store/freeze"));
  await expecting(400, transfer("POST", "/v1/store/export", { transfer_id, digests: true, after: "x" }));
  await expecting(400, transfer("POST", "/v1/store/import", { source: "s" }));
  await expecting(405, transfer("GET", "/v1/store/freeze"));
  assert.deepEqual(await contentsOf(file), before);
});
