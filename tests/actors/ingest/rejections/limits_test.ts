/** The log of rejected events is bounded, written in the background, and cleared of deleted tenants. */
import assert from "node:assert/strict";
import { RETRY_MS } from "../../../../actors/core/write_behind.ts";
import { MAX_BUFFERED_PER_KEY } from "../../../../actors/ingest/rejections/buffer.ts";
import { countOf, readRejections } from "../../../../actors/ingest/rejections/read.ts";
import { REJECTIONS_FLUSH_MS } from "../../../../actors/ingest/rejections/recorder.ts";
import { REJECTION_KEYS, REJECTIONS_KEPT_MS } from "../../../../lib/store/rows/rejections.ts";
import { complete, dump, twoSites } from "../../accounts/deletion/support.ts";
import { type Json, withApi } from "../../../routes/api/support.ts";
import { type World, world } from "../../../support/world.ts";
import { within } from "../../../support/within.ts";
import { BAD, scene } from "./support.ts";

const BATCH = "/v1/events/batch";
const batchOf = (length: number, event: (i: number) => Json): Json => ({
  events: Array.from({ length }, (_, i) => event(i)),
});
const unknownType = (tenant: string, owner: string): Json => ({ tenant, owner, type: "no.such", data: 1 });
const storedOwners = async (w: World): Promise<string[]> =>
  [...await dump(w)].filter(([key]) => key.startsWith("rejections "))
    .flatMap(([, row]) => JSON.parse(row).entries.map(({ owner }: Json) => owner)).sort();

Deno.test(
  "rejections: a flood of one error is counted whole in few entries",
  withApi(async (api) => {
    const { send, list, loneKey } = await scene(api);
    for (let round = 0; round < 10; round++) {
      await send(batchOf(50, (i) => ({ ...BAD, owner: `${round}-${i}` })), loneKey, BATCH);
      await api.services.rejections.flush();
    }
    const entries = await list();
    assert.deepEqual([countOf(entries), entries.at(-1).owner], [500, "9-49"]);
    assert.ok(entries.length < 150, `${entries.length} entries`);
  }),
);

Deno.test(
  "rejections: a flood of long, distinct errors is cut in rate and number, and displaces no other key's",
  withApi(async (api) => {
    const { send, list, platform, lone: tenant } = await scene(api), noisy = await api.key();
    const long = "x".repeat(250) + "語";
    await send({ ...BAD, tenant, owner: "quiet" });
    for (let round = 0; round < 5; round++) {
      await send(
        batchOf(150, (i) => ({ tenant, type: `${round}.${i}${long}`, owner: long, event_id: long })),
        noisy.secret,
        BATCH,
      );
      await send({ ...BAD, tenant, owner: "quiet" });
      const { length } = await list(platform, `q=${noisy.row.id}`);
      assert.ok(round === 0 ? length === MAX_BUFFERED_PER_KEY : length < 300, `${length} entries`);
    }
    assert.equal((await list(platform, "q=quiet")).length, 6);
    assert.ok((await readRejections(api.services, noisy.row, { level: "platform" })).isPartial);
    assert.deepEqual(api.lines.filter((line) => line.includes('"level":"error"')), []);
  }),
);

Deno.test(
  "rejections: an old entry is not listed, and the next write to its row removes it",
  withApi(async (api) => {
    const { send, list, loneKey } = await scene(api);
    await send({ ...BAD, owner: "old order" }, loneKey);
    assert.equal((await list()).length, 1);
    api.now += REJECTIONS_KEPT_MS + 1;
    assert.deepEqual(await list(), []);
    await send(BAD, loneKey);
    assert.equal((await list()).length, 1);
    assert.doesNotMatch(JSON.stringify(await api.kv.getMany(REJECTION_KEYS)), /old order/);
  }),
);

Deno.test(
  "rejections: a write that hangs and then fails delays no response, and loses nothing",
  withApi(async (api) => {
    const { send, list, loneKey } = await scene(api), { rejections } = api.services;
    const { committer } = rejections.d,
      hanging = Promise.withResolvers<never>(),
      reached = Promise.withResolvers<void>();
    rejections.d.committer = { ...committer, commit: () => (reached.resolve(), hanging.promise) };
    await send({ ...BAD, owner: "first" }, loneKey);
    const flushed = rejections.flush();
    await within("the write begins", reached.promise);
    assert.equal((await within("the response", send({ ...BAD, owner: "later" }, loneKey))).status, 400);
    hanging.reject(new Error("The disk is full"));
    await flushed;
    rejections.d.committer = committer;
    assert.deepEqual((await list()).map(({ owner }) => owner), ["first", "later"]);
  }),
);

Deno.test("rejections: instances write to one row after their responses, and at a stop", () =>
  world(async (w) => {
    const [one, other] = await twoSites(w);
    await one.ask("POST", "/v1/events", unknownType("acme", "a"));
    await other.ask("POST", "/v1/events", unknownType("acme", "b"));
    await w.settle();
    assert.deepEqual(await storedOwners(w), []);
    await w.advance(REJECTIONS_FLUSH_MS);
    assert.deepEqual(await storedOwners(w), ["a", "b"]);
    await other.ask("POST", "/v1/events", unknownType("acme", "c"));
    await w.done(other.isolate.system.stop(0));
    assert.deepEqual(await storedOwners(w), ["a", "b", "c"]);
  }));

for (const hook of ["beforeCommit", "afterCommit"] as const) {
  Deno.test(`rejections: a write that fails in ${hook} is repeated, and counts once`, () =>
    world(async (w) => {
      const [one] = await twoSites(w), { kv } = one.isolate, owners = ["a", "b", "c", "d"];
      let commits = 0;
      w.expected.add("rejections");
      kv[hook] = (...given) => {
        const isOurs = given.at(-1).some(([family]) => family === "rejections");
        if (isOurs && ++commits > 1) throw new Error("no result");
      };
      for (const owner of owners) await one.ask("POST", "/v1/events", unknownType(`tenant_${owner}`, owner));
      await w.advance(REJECTIONS_FLUSH_MS);
      assert.ok(commits > 1, "the entries go to several rows");
      kv[hook] = null;
      await w.advance(RETRY_MS);
      assert.deepEqual(await storedOwners(w), owners);
    }));
}

Deno.test("rejections: they go with their tenant, also those from before it existed and those in flight", () =>
  world(async (w) => {
    const [one, other] = await twoSites(w);
    await one.ask("POST", "/v1/events", unknownType("acme", "before"));
    await one.ask("POST", "/v1/events", unknownType("birch", "stays"));
    await w.advance(REJECTIONS_FLUSH_MS);
    const { id } = await one.ok("PUT", "/v1/tenants/acme", {});
    await one.ask("POST", "/v1/events", unknownType("acme", "buffered"));
    await other.ask("POST", "/v1/events", unknownType("acme", "in flight"));
    await one.ok("DELETE", "/v1/tenants/acme");
    assert.deepEqual(await storedOwners(w), ["stays"]);
    await w.advance(REJECTIONS_FLUSH_MS);
    await complete(w);
    await one.ask("POST", `/v1/tenants/${id}/owners/after/events`, BAD);
    await w.advance(REJECTIONS_FLUSH_MS);
    assert.deepEqual(await storedOwners(w), ["stays"]);
  }));
