/** A tenant's event types count towards its storage quota. */
import assert from "node:assert/strict";
import { checkQuotas } from "../../../../actors/doctor/storage.ts";
import { makeEventTypes } from "../../../../actors/event_types/event_types.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { tenantKeys } from "../../../../lib/store/rows/tenants.ts";
import { signedIn } from "../../console/support.ts";
import { world } from "../../../support/world.ts";
import { type Answer, type Api, refused, withApi } from "../../api/support.ts";

const schemaOf = (kB: number): { description: string } => ({ description: "é".repeat(kB * 500) });

/** A tenant with a quota of 250 kB, and a key of its own. */
async function limited(api: Api) {
  const { secret: platform } = await api.key();
  const body = { slug: "acme", name: "Acme", policy: { storage_quota_bytes: 250_000 } };
  const { id } = (await api.call("POST", "/v1/tenants", { key: platform, body })).body;
  const { secret: key } = await api.key({ level: "tenant", tenant_id: id });
  const types = `/v1/tenants/${id}/event-types`;
  const call = (method: string, path: string, body?: unknown): Promise<Answer> =>
    api.call(method, path, { key, body });
  const bytes = async (): Promise<number> => (await call("GET", `/v1/tenants/${id}`)).body.storage.bytes;
  const put = (name: string, kB: number): Promise<Answer> =>
    call("PUT", `${types}/${name}`, { schema: schemaOf(kB) });
  return { id, key, platform, call, bytes, put, types };
}

Deno.test(
  "quota: types count at once, concurrent ones do not share the last room, and deleting frees it exactly",
  withApi(async (api) => {
    const { call, bytes, put, types } = await limited(api),
      empty = await bytes(),
      names = ["a", "b", "c", "d"];
    const responses = await Promise.all(names.map((name) => put(name, 100)));
    assert.deepEqual(responses.map(({ status }) => status).sort(), [201, 201, 429, 429]);
    assert.equal((await put("small", 5)).status, 201);
    assert.equal(Math.round((await bytes() - empty) / 1_000), 205);
    for (const name of [...names, "small"]) await call("DELETE", `${types}/${name}`);
    assert.equal(await bytes(), empty);
  }),
);

Deno.test(
  "quota: every way to register or enlarge a type is refused, and stores nothing",
  withApi(async (api) => {
    const { id, key, platform, call, bytes, put, types } = await limited(api);
    await put("big", 200);
    await put("small", 1);
    const before = await bytes(),
      schema = schemaOf(60),
      versioned = { description: "d", schemas: { 1: schema } };
    const webhook = { post: { requestBody: { content: { "application/json": { schema: schemaOf(30) } } } } };
    const ways: [string, string, unknown][] = [
      ["PUT", `${types}/new`, { schema }],
      ["PUT", `${types}/small`, { schema }],
      ["PATCH", `${types}/small`, { example: schema }],
      ["POST", "/api/v1/event-type", { name: "new", ...versioned }],
      ["PUT", "/api/v1/event-type/new", versioned],
      ["PATCH", "/api/v1/event-type/small", versioned],
      ["POST", "/api/v1/event-type/import/openapi", {
        spec: { openapi: "3.1.0", webhooks: { one: webhook, two: webhook } },
      }],
    ];
    const message = /Cannot store (59|60)(\.\d)? kB more of event types/;
    for (const way of ways) {
      const { status, text } = await call(...way);
      assert.equal(status, 429, `${way[1]}: ${text}`);
      assert.match(text, message);
    }
    const form = { name: "new", schema: JSON.stringify(schema) };
    assert.match(
      (await (await signedIn(api, key)).post(`/console/${id}/event-types/new`, form)).text,
      message,
    );
    assert.equal(await bytes(), before);
    assert.equal(
      (await api.call("PUT", "/v1/event-types/shared", { key: platform, body: { schema } })).status,
      201,
    );
  }, { svixApi: true }),
);

Deno.test(
  "quota: types of an earlier release count, and over the quota they can be repeated, archived and shrunk",
  withApi(async (api) => {
    const { id, call, bytes, put, types } = await limited(api), empty = await bytes();
    const earlier = makeEventTypes({ ...api.services, storage: undefined });
    await earlier.put(id, { name: "big", schema: schemaOf(400) });
    await earlier.put(id, { name: "small", schema: schemaOf(5) });
    assert.match(JSON.stringify(await checkQuotas(api.kv, null)), /nearly full/);
    assert.equal(Math.round((await bytes() - empty) / 1_000), 405);
    const firstUse = { type: "first.use", data: {} };
    refused(await put("new", 1), 429, "storage_full");
    refused(await call("POST", "/v1/events", firstUse), 429, "storage_full");
    assert.equal((await call("GET", `${types}/first.use`)).status, 404);
    assert.equal((await call("PATCH", `${types}/big`, { archived: true })).status, 200);
    for (const kB of [400, 300, 1]) assert.equal((await put("big", kB)).status, 200);
    assert.equal((await call("POST", "/v1/events", firstUse)).status, 201);
  }, { unknownTypes: "register" }),
);

Deno.test("U1: types are counted again if their count is from before format 8", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { system } = w.first;
    const earlier = makeEventTypes({ ...system, storage: undefined }), key = tenantKeys.usage(tenant.id);
    for (const count of [1, 2]) {
      await w.done(earlier.put(tenant.id, { name: `type${count}`, schema: schemaOf(10) }));
      w.skewMs += 5 * MINUTE_MS;
      const [usage] = await w.done(system.storage.usageOf([tenant]));
      assert.equal(Math.round(usage!.bytes / 10_000), count);
      const row = (await system.kv.get(key)).value!;
      await w.store.set(key, { ...row, types: { ...row.types, exact: false } });
    }
  }));
