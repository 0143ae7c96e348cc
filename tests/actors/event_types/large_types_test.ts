/** Types of any size within the limits, and numbers that a double would change. */
import assert from "node:assert/strict";
import { makeEventTypes } from "../../../actors/event_types/event_types.ts";
import { MAX_SCHEMA_BYTES, MAX_TYPE_PAGE_BYTES } from "../../../actors/event_types/documented.ts";
import { MAX_LOADED_CHARS } from "../../../actors/event_types/type_cache.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { atTheLimits, LARGE_TYPES, manyFields } from "../../support/large_types.ts";
import { watch } from "../../support/watched_kv.ts";
import { type Api, refused, URL_OK, withApi, world } from "../../routes/api/support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

const chunkRows = async (api: Api): Promise<number> =>
  (await Array.fromAsync(api.kv.list({ prefix: ["event_type_chunk"] }))).length;

Deno.test(
  "a type within the limits is registered, shown whole, and enforced by another instance",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    for (const [i, [why, { schema, example, bad }]] of Object.entries(LARGE_TYPES).entries()) {
      const name = `${i}`.padEnd(256, "x"), path = `/v1/event-types/${name}`;
      const put = await api.call("PUT", path, {
        key,
        body: { schema, example, description: "語".repeat(1_000) },
      });
      assert.equal(put.status, 201, `${why}: ${put.text.slice(0, 300)}`);
      const { body } = await api.call("GET", path, { key });
      assert.deepEqual([body.schema, body.example], [schema, example], why);
      const elsewhere = makeEventTypes(api.services);
      await elsewhere.check(lone, name, example);
      await assert.rejects(elsewhere.check(lone, name, bad), /must be of type/, why);
    }
  }),
);

Deno.test(
  "one byte over a limit is refused with both sizes; white space does not count",
  withApi(async (api) => {
    const { secret: key } = await api.key(), { schema, example } = atTheLimits();
    const over = { schema: { ...schema, description: `${schema.description}!` }, example: [example] };
    const answer = await api.call("PUT", "/v1/event-types/a.b", { key, body: over });
    refused(answer, 400, "invalid_request", ["schema", "example"]);
    assert.match(answer.body.error.message, /at most 524288 bytes of compact JSON, and has 524289/);
    const indented = JSON.stringify({ schema, example }, null, 8);
    assert.equal((await api.call("PUT", "/v1/event-types/a.b", { key, body: indented })).status, 201);
  }),
);

Deno.test(
  "replacing or deleting a large type leaves no chunk behind, and a small type stays one plain row",
  withApi(async (api) => {
    const { secret: key } = await api.key(), path = "/v1/event-types/a.b";
    const chunksAfter = async ({ schema, example }: { schema: unknown; example: unknown }) => {
      assert.ok((await api.call("PUT", path, { key, body: { schema, example } })).status < 300);
      return await chunkRows(api);
    };
    assert.equal(await chunksAfter(atTheLimits()), 12);
    assert.equal(await chunksAfter(manyFields(500)), 2);
    assert.equal(await chunksAfter({ schema: { type: "object" }, example: { n: 1.5 } }), 0);
    const { schema_change: _, ...row } = (await api.kv.get(["event_type", "platform", "a.b"])).value;
    assert.deepEqual(row, {
      name: "a.b",
      description: "",
      schema: { type: "object" },
      example: { n: 1.5 },
      created_at: api.now,
      updated_at: api.now,
    });
    await chunksAfter(atTheLimits());
    assert.equal((await api.call("DELETE", path, { key })).status, 204);
    assert.equal(await chunkRows(api), 0);
  }),
);

Deno.test(
  "a type that is replaced while its chunks are read is read whole",
  withApi(async (api) => {
    const { eventTypes } = api.services, next = manyFields(500);
    await eventTypes.put("platform", { name: "a.b", ...atTheLimits() });
    let replaced: Promise<unknown> | undefined;
    const kv = Object.assign(watch(api.kv), {
      async getMany(keys: Deno.KvKey[]) {
        await (replaced ??= eventTypes.put("platform", { name: "a.b", ...next }));
        return await api.kv.getMany(keys);
      },
    });
    const read = await makeEventTypes({ ...api.services, kv }).get("platform", "a.b");
    assert.deepEqual([read!.schema, read!.example], [next.schema, next.example]);
  }),
);

fullSizeTest(
  "L1: pages and the compiled schemas are bounded by size, and names are listed without chunks",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    const schema = { description: "x".repeat(MAX_SCHEMA_BYTES - 20) };
    const names = Array.from({ length: MAX_LOADED_CHARS / MAX_SCHEMA_BYTES + 2 }, (_, i) => `t.${10 + i}`);
    for (const name of names) await api.services.eventTypes.put("platform", { name, schema });
    const listed: string[] = [];
    for (let cursor = ""; cursor !== "&cursor=null";) {
      const { text, body } = await api.call("GET", `/v1/event-types?limit=100${cursor}`, { key });
      assert.ok(text.length < MAX_TYPE_PAGE_BYTES + MAX_SCHEMA_BYTES);
      listed.push(...body.data.map(({ name }: { name: string }) => name));
      cursor = `&cursor=${body.next_cursor}`;
    }
    assert.deepEqual(listed, names.toReversed());

    const kv = watch(api.kv), types = makeEventTypes({ ...api.services, kv }), read = new Set<unknown>();
    kv.beforeRead = ([family, , name]) => void (family === "event_type_chunk" && read.add(name));
    assert.deepEqual([[...await types.names(lone)], read.size], [names, 0]);
    for (const name of names) await types.check(lone, name, {});
    read.clear();
    for (const name of [names.at(-1)!, names[0]!]) await types.check(lone, name, {});
    assert.deepEqual([...read], [names[0]], "the oldest was evicted");
  }),
);

Deno.test(
  "numbers in a schema and an example are shown and sent as written",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api), path = "/v1/event-types/order.paid";
    const schema = '{"properties":{"id":{"maximum":18446744073709551615}}}';
    const example = '{"id":12345678901234567890,"price":1.10,"zero":-0,"far":1e400,"note":"1.0 , 2"}';
    const body = `{ "schema": ${schema},\r\n "example": ${example.replaceAll('":', '" :\t')} }`;
    const answers = [
      await api.call("PUT", path, { key, body }),
      await api.call("GET", path, { key }),
      await api.call("GET", "/v1/event-types", { key }),
    ];
    for (const { text } of answers) {
      assert.ok(text.includes(`"schema":${schema},"example":${example},`), text);
    }
    const endpoint = await api.call("POST", `/v1/tenants/${lone}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["*"] },
    });
    await api.call("POST", `/v1/webhooks/${endpoint.body.id}/test`, { key, body: { type: "order.paid" } });
    assert.ok(new TextDecoder().decode(api.dialled[0]!.body).endsWith(`"data":${example}}`));
  }),
);

Deno.test(
  "L1: the event loop goes round while many types are listed",
  withApi(async (api) => {
    const filling = api.kv.atomic();
    for (let i = 0; i < 100; i++) {
      filling.set(["event_type", "platform", `t.${i}`], { name: `t.${i}`, schema: {} });
    }
    await filling.commit();
    let rounds = 0;
    const timers = {
      ...realTimers,
      after: (ms: number, run: () => void) => (rounds++, realTimers.after(ms, run)),
    };
    const names = await makeEventTypes({ ...api.services, timers }).names("platform");
    assert.deepEqual([names.size, rounds], [100, 4]);
  }),
);
