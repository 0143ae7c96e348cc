/** U1: the types of store format 4 are written only once no instance of release 0.5.0 is alive. */
import assert from "node:assert/strict";
import type { TypeDefinition } from "../../actors/outbox/custom_types.ts";
import { readJson } from "../../lib/json.ts";
import { MINUTE_MS } from "../../lib/limits.ts";
import { eventKeys, type EventTypeRow } from "../../lib/store/rows/events.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { Schema } from "../../lib/store/schema.ts";
import { openSchema, VERSIONS } from "../../migrations/versions.ts";
import { manyFields } from "../support/large_types.ts";
import { World } from "../support/world.ts";

const OF_FORMAT_4: TypeDefinition[] = [
  { name: "orders/create" },
  { name: "push" },
  { name: `a.${"b".repeat(127)}` },
  { name: "message.sent" },
  { name: "large.type", ...manyFields(500) },
  { name: "new.keyword", schema: { patternProperties: { "^a": { type: "string" } } } },
];

Deno.test("U1: new names, large types and new keywords wait until release 0.5.0 has stopped", async () => {
  using kv = await Deno.openKv(":memory:");
  await kv.set(storeKeys.schema(), { version: 3, job_shards: 1 });
  const w = new World(kv, 1), deps = { kv, now: w.now, jobShards: 1 };
  const older = await w.isolate({
    schema: await Schema.open({ ...deps, release: "0.5.0", versions: VERSIONS.slice(0, 3) }),
  });
  const { system } = await w.isolate({
    schema: await openSchema(deps),
    unknownTypes: "register",
  });
  const put = (type: TypeDefinition) => w.done(system.eventTypes.put("platform", type));
  const firstUse = (name: string) =>
    w.done(
      system.eventTypes.sentBy({ scope: { level: "platform" }, audit: async () => [] }).check(
        "platform",
        name,
        {},
      ),
    );
  const sweepAndWait = async () => {
    await w.done(system.sweep());
    await w.advance(MINUTE_MS);
  };

  await sweepAndWait();
  for (const type of OF_FORMAT_4) await assert.rejects(put(type), { code: "invalid_state" }, type.name);
  await assert.rejects(firstUse("orders/paid"), { code: "invalid_state" });
  assert.deepEqual(await Array.fromAsync(kv.list({ prefix: eventKeys.eventTypes("platform") })), []);

  // What the older release accepts is accepted beside it, in a row that it reads.
  await firstUse("order.sent");
  await put({ name: "order.paid", schema: readJson('{"minimum":0.0}'), example: readJson("1.10") });
  const row = (await kv.get<EventTypeRow>(eventKeys.eventType("platform", "order.paid"))).value!;
  assert.deepEqual([row.schema, row.example], [{ minimum: 0 }, 1.1]);
  assert.equal((await system.eventTypes.get("platform", "order.paid"))!.exampleText, "1.10");

  await w.done(older.system.stop(0));
  await sweepAndWait();
  for (const type of OF_FORMAT_4) assert.equal((await put(type)).created, true, type.name);
  await firstUse("orders/paid");
});

Deno.test("U1: what release 0.7.0 would ignore in a type waits for store format 6", async () => {
  using kv = await Deno.openKv(":memory:");
  await kv.set(storeKeys.schema(), { version: 5, job_shards: 1 });
  const w = new World(kv, 1), deps = { kv, now: w.now, jobShards: 1 };
  const { system } = await w.isolate({ schema: await openSchema(deps) }), name = "order.paid";
  await w.done(
    system.eventTypes.put("platform", { name, archived: false, feature_flags: [], schemas: null }),
  );
  for (
    const change of [{ archived: true }, { deprecated: true }, { feature_flags: ["a"] }, { schemas: {} }]
  ) {
    await assert.rejects(w.done(system.eventTypes.patch("platform", { name, ...change })), {
      code: "invalid_state",
    });
  }
  await w.done(system.stop(0));
});
