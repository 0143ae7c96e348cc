/** The doctor names what was stored under a rule that has been corrected. */
import assert from "node:assert/strict";
import { scanEndpoints } from "../../../actors/doctor/endpoint_scan.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { returning, scene, URL } from "../delivery/transform/support.ts";
import { linesOf } from "./support.ts";

const DRAFT_7 = "http://json-schema.org/draft-07/schema#";
const BESIDE_REF = { $ref: "#/definitions/text", minLength: 5 }, definitions = { text: { type: "string" } };

Deno.test(
  "doctor: it names the filters, code and schemas that a corrected rule changes, until they are saved again",
  scene(async ({ w, tenant, id, base, call, set }) => {
    const range = { $gte: 1, $lte: 2 };
    const other = async (filter: object): Promise<string> =>
      (await call("POST", `/v1/tenants/${tenant.id}/webhooks`, { url: URL, events: ["*"], filter })).id;
    await w.done(w.append(tenant, [{ data: { amount: 1, order: { prices: [0, 3] } } }]));
    const listed = await other({ $not: { order: { prices: range } } }),
      unseen = await other({ sizes: range });
    await other({ amount: range });
    await other({ order: { prices: { $gte: 1 } } });
    await set(returning('{ body: new Date().toLocaleString("de"), url: "https://a.example.com" }'));
    const negated = { $schema: DRAFT_7, definitions, properties: { a: { not: BESIDE_REF } } };
    await call("PUT", "/v1/event-types/a.negated", { schema: negated });
    await call("PUT", "/v1/event-types/a.plain", { schema: { ...negated, properties: { a: BESIDE_REF } } });

    async function findings(): Promise<string[]> {
      const deps = {
        ...w.first.system,
        sealer: { ...w.first.system.sealer, isCurrent: () => true },
        timers: realTimers,
      };
      const found = await scanEndpoints(deps, false);
      return linesOf(found.filter(({ check }) => check === "corrected rules")).split("\n").filter(Boolean);
    }
    await w.store.set(storeKeys.schema(), { version: 11, job_shards: 1 });
    assert.deepEqual(await findings(), [], "a store that was created under the corrected rules");

    await w.store.set(storeKeys.schema(), {
      version: 11,
      job_shards: 1,
      raised_at: w.now(),
      reached_at: { 10: 0 },
    });
    const expected = [
      `${id} has a transformation that may fail.*"url".*invalid locale`,
      `${listed} has several conditions on order.prices`,
      `${unseen} has several conditions on sizes`,
      "the type a.negated of platform may refuse more events, because schema.properties.a.not.minLength is ignored",
    ];
    const lines = await findings();
    assert.equal(lines.length, expected.length, lines.join("\n"));
    expected.forEach((text, i) => assert.match(lines[i]!, new RegExp(text)));

    await call("PUT", `${base}/transformation`, {
      code: returning('{ body: new Date().toLocaleString("de") }'),
    });
    for (const one of [listed, unseen]) {
      await call("PATCH", `/v1/webhooks/${one}`, { description: "Checked" });
    }
    await call("PUT", "/v1/event-types/a.negated", {});
    assert.deepEqual(await findings(), []);
  }),
);

Deno.test(
  "doctor: it names the endpoints of a partner or the platform whose * took a source's events",
  scene(async ({ w, call }) => {
    const partner = await w.partner(), tenant = await w.tenant(partner);
    await call("POST", `/v1/tenants/${tenant.id}/sources`, { name: "github", provider: "github" });
    const changed = [await w.endpoint(null, URL), await w.endpoint(partner, URL)];
    await w.endpoint(await w.partner(), URL);
    await w.endpoint(tenant, URL);
    await w.endpoint(null, URL, { events: ["github.*"] });
    await w.store.set(storeKeys.schema(), { version: 10, job_shards: 1 });
    const sealer = { ...w.first.system.sealer, isCurrent: () => true };
    const found = await scanEndpoints({ ...w.first.system, sealer, timers: realTimers }, false);
    const lines = linesOf(found.filter(({ check }) => check === "corrected rules")).split("\n").filter(
      Boolean,
    );
    assert.equal(lines.length, changed.length, lines.join("\n"));
    changed.forEach(({ id }, i) =>
      assert.match(lines[i]!, new RegExp(`${id} subscribes to \\*.*github\\.\\*`))
    );
  }),
);

Deno.test(
  "doctor: it names stored settings that conflict, which a new endpoint cannot have",
  scene(async ({ w, api, key, tenant, call }) => {
    const list = `/v1/tenants/${tenant.id}/webhooks`, handler = { url: URL, source: "github" };
    await call("POST", `/v1/tenants/${tenant.id}/sources`, { name: "github", provider: "github" });
    const refusal = await api.call("POST", list, { key, body: { ...handler, channels: ["eu"] } });
    assert.match(refusal.text, /"channels".*match nothing/);
    const stored = await call("POST", list, handler), rowKey = endpointKeys.endpoint(stored.id);
    await w.store.set(rowKey, { ...(await w.first.system.kv.get(rowKey)).value!, channels: ["eu"] });
    await call("PATCH", `/v1/webhooks/${stored.id}`, { description: "It stays editable" });

    await w.store.set(storeKeys.schema(), { version: 10, job_shards: 1 });
    const sealer = { ...w.first.system.sealer, isCurrent: () => true };
    const lines = linesOf(await scanEndpoints({ ...w.first.system, sealer, timers: realTimers }, false));
    assert.match(lines, new RegExp(`${stored.id}: channels match nothing`));
  }),
);
