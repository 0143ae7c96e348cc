/** A service on a file with damaged rows. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";
import { assertDamagedJobHarmsNobody, cutInFile } from "./support.ts";

Deno.test("K3: a damaged job is set aside with its key, and all deliveries arrive", async () => {
  await using h = await hosted();
  await assertDamagedJobHarmsNobody(h, (key) => cutInFile(h.env.PM_STORE, key, 20));
});

Deno.test("K3: an event that is cut in its fields, its data or its compressed body is lost alone, and counted", async () => {
  await using h = await hosted();
  const endpoint = await h.endpoint("a");
  await h.pause(endpoint);
  const cut = [...await h.send("a", 2), ...await h.send("a", 1, { text: "long ".repeat(500) })],
    intact = await h.send("a");
  await eventually("all are parked", async () => (await h.rows("parked")).length === 4);
  for (const [i, length] of [20, -3, -3].entries()) {
    cutInFile(h.env.PM_STORE, ["ev", cut[i].slice(4)], length);
  }
  await h.pause(endpoint, false);
  await h.arrive(intact);
  await eventually("the losses are counted", async () => await h.metric("webhook_lost_deliveries") === 3);
  assert.deepEqual(h.receiver.arrivals.map(({ id }) => id), intact);
  assert.equal(await h.metric("store_damaged_rows"), 3);
  for (const id of cut) {
    assert.match((await h.call("GET", `/v1/events/${id}`)).body.error.message, /is damaged/);
  }

  const { data: [{ id }] } = await h.get("/v1/platform/dlq");
  assert.equal((await h.call("POST", `/v1/platform/dlq/${id}/redrive`)).status, 409);
  assert.equal((await h.call("POST", `/v1/platform/dlq/${id}/discard`)).status, 200);
  const statuses = async () =>
    (await Promise.all(cut.map((id) => h.call("GET", `/v1/events/${id}`)))).map(({ status }) => status);
  assert.deepEqual((await statuses()).sort(), [404, 500, 500]);
  h.skippedMs = 31 * DAY_MS;
  await retain(h.service.system);
  assert.deepEqual(await statuses(), [404, 404, 404]);
});

for (const family of ["endpoint", "tenant"]) {
  Deno.test(`K3: a damaged ${family} stays, holds up no other tenant, and gets its events once it is restored`, async () => {
    await using h = await hosted();
    const endpoint = await h.endpoint("a");
    await h.endpoint("b");
    await h.pause(endpoint);
    const waiting = await h.send("a"), [{ key }] = await h.rows(family);
    await eventually("it is parked", async () => (await h.rows("parked")).length === 1);
    await h.stop();
    const restore = cutInFile(h.env.PM_STORE, key, 20);
    await h.start();
    await h.arrive(await h.send("b"));
    await h.service.sweep();
    await retain(h.service.system);
    assert.equal((await h.get("/v1/status")).incidents[0].summary, "1 damaged row in the store");
    assert.doesNotMatch(h.log.join("\n"), /pipeline_fault|_failed/);
    const events = ["a", "b"].map((tenant) => ({ tenant, type: "order.paid", data: {} }));
    const { body } = await h.call("POST", "/v1/events/batch", { events });
    assert.deepEqual(body.data.map(({ error }) => error?.retryable), [
      family === "tenant" || undefined,
      undefined,
    ]);

    restore();
    const { data: [{ id, row }] } = await h.get("/v1/platform/dlq");
    assert.deepEqual([JSON.parse(row.key), row.state], [key, "kept"]);
    assert.equal(
      (await h.call("POST", `/v1/platform/dlq/${id}/discard`)).status,
      200,
      "only the report is deleted",
    );
    await h.pause(endpoint, false);
    await h.arrive(waiting);
  });
}

Deno.test("K3: /ready fails while the page that takes new events is damaged", async () => {
  await using h = await hosted();
  for (const word of ["first", "mark"]) await h.send("a", 30, { text: word.padEnd(300, "x") });
  // These rows sort right after the events, so the damage covers the last event's neighbours wherever a page ends.
  const padding = h.service.system.kv.atomic();
  for (let n = 0; n < 60; n++) padding.set(["ev_a", n], (n < 30 ? "mark" : "first").padEnd(300, "x"));
  await padding.commit();
  await h.stop();
  const file = h.env.PM_STORE, page = 4_096;
  {
    using database = new DatabaseSync(file);
    database.exec("VACUUM; PRAGMA wal_checkpoint(TRUNCATE)");
  }
  const bytes = Buffer.from(await Deno.readFile(file));
  for (let at = 0; at < bytes.length; at += page) {
    const one = bytes.subarray(at, at + page), isLeaf = one[0] === 0x0a;
    // The pages at both ends also hold rows that a start needs.
    if (isLeaf && one.includes("markx") && !one.includes("firstx")) one.fill(0);
  }
  await Deno.writeFile(file, bytes);
  await h.start();
  const { body } = await h.call("POST", "/v1/events", { tenant: "a", type: "order.paid", data: {} });
  assert.match(body.error.message, /is damaged/);
  await eventually("the instance is not ready", async () => (await h.call("GET", "/ready")).status === 503);
});

Deno.test("K3: a damaged job's event arrives although it was accepted while the clock was ahead", async () => {
  await using h = await hosted();
  const endpoint = await h.endpoint("a");
  await h.pause(endpoint);
  h.errorMs = 3 * DAY_MS;
  const ids = await h.send("a");
  await eventually("it is parked", async () => (await h.rows("parked")).length === 1);
  h.errorMs = 0;
  cutInFile(h.env.PM_STORE, (await h.rows("parked"))[0].key, 20);
  await h.pause(endpoint, false);
  await h.arrive(ids);
});

Deno.test("K3: a damaged record of the secrets or of the last import is removed, and the service works", async () => {
  await using h = await hosted();
  await h.endpoint("a");
  const secrets = ["retention", "secrets"],
    { kv } = h.service.system,
    { value: record } = await kv.get(secrets);
  await kv.atomic().set(secrets, { ...record, master_keys: 7 }).set(["last_import"], { id: "one" }).commit();
  await h.stop();
  cutInFile(h.env.PM_STORE, ["last_import"]);
  await h.start();
  await h.arrive(await h.send("a"));
  const [rebuilt, last] = await h.service.system.kv.getMany([secrets, ["last_import"]]);
  assert.deepEqual([rebuilt.value.master_keys, last.value], [record.master_keys, null]);
  const { data } = await h.get("/v1/platform/dlq");
  assert.deepEqual(data.map(({ row }) => `${row.key} ${row.state}`).sort(), [
    '["last_import"] removed',
    '["retention","secrets"] removed',
  ]);
});

Deno.test("K3: a damaged list of payload versions stops no delivery", async () => {
  await using h = await hosted();
  assert.equal((await h.call("PUT", "/v1/payload-versions", { versions: ["v1"] })).status, 200);
  await h.endpoint("a");
  cutInFile(h.env.PM_STORE, ["payload_versions"]);
  await h.arrive(await h.send("a"));
  await eventually("the row is reported", async () => await h.metric("store_damaged_rows") === 1);
});
