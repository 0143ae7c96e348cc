/** `PM_UNKNOWN_TYPES=register`: the first event of a type registers it. */
import assert from "node:assert/strict";
import { MAX_CUSTOM_TYPES } from "../../../actors/event_types/custom_types.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { type Api, type Json, refused, withApi, world } from "../../routes/api/support.ts";

const registering = (body: (api: Api) => Promise<void>) => withApi(body, { unknownTypes: "register" });

/** Every registered type, as "scope name". */
const stored = async (api: Api): Promise<string[]> =>
  (await Array.fromAsync(api.kv.list({ prefix: ["event_type"] }))).map(({ key }) => key.slice(1).join(" "));

Deno.test(
  "each way in registers a new type once, for the scope of the key, with an audit row",
  registering(async (api) => {
    const { platform, p } = await world(api), { tenant } = p, expected: string[] = [];
    const owner = `/v1/tenants/${tenant}/owners/one/events`;
    const ways: [path: string, body: (event: object) => object][] = [
      ["/v1/events", (event) => ({ ...event, tenant })],
      ["/v1/events/batch", (event) => ({ events: [{ ...event, tenant }, { ...event, tenant }] })],
      [owner, (event) => event],
      [`${owner}/batch`, (event) => ({ events: [event, event] })],
    ];
    for (const [scope, key] of [["platform", platform], [p.id, p.key], [tenant, p.tenantKey]] as const) {
      for (const [path, body] of ways) {
        const type = `New/type-${expected.length}`;
        const answer = await api.call("POST", path, { key, body: body({ type, data: {} }) });
        assert.ok(answer.status < 300 && !answer.text.includes('"error"'), answer.text);
        expected.push(`${scope} ${type}`);
      }
    }
    // The platform's type is not registered again for a tenant.
    await api.call("POST", "/v1/events", { key: p.tenantKey, body: { type: "New/type-0", data: {} } });
    assert.deepEqual(await stored(api), expected.toSorted());
    const audited = async (key: string): Promise<number> =>
      (await api.call("GET", "/v1/audit-events?action=event_type.first_used", { key })).body.data.length;
    assert.deepEqual([await audited(platform), await audited(p.key), await audited(p.tenantKey)], [12, 8, 4]);
  }),
);

Deno.test(
  "an event that is refused registers nothing",
  registering(async (api) => {
    const { platform, p, q } = await world(api), key = p.key, good = { tenant: p.tenant, data: {} };
    await api.call("PUT", "/v1/event-types/strict.type", { key, body: { schema: false } });
    await api.call("POST", "/v1/events", { key, body: { ...good, type: "seen.type", event_id: "once" } });
    await api.call("POST", `/v1/tenants/${q.tenant}/identities`, {
      key: platform,
      body: { display_name: "N" },
    });
    const before = await stored(api), type = "new.type";
    const events: [why: string, event: object, status: number, key?: string][] = [
      ["another partner's tenant", { ...good, type, tenant: q.tenant }, 404],
      ["too large", { ...good, type, data: "x".repeat(MAX_ENVELOPE_BYTES) }, 400],
      ["a bad owner", { ...good, type, owner: "ä".repeat(200) }, 400],
      ["a used id", { ...good, type, event_id: "once" }, 409],
      ["no name of a type", { ...good, type: "order paid" }, 400],
      ["a reserved name", { ...good, type: "webhook.test" }, 400],
      ["a built-in type in use", { ...good, type: "message.sent", tenant: q.tenant }, 400, q.key],
    ];
    for (const [why, body, status, other] of events) {
      assert.equal((await api.call("POST", "/v1/events", { key: other ?? key, body })).status, status, why);
    }
    const batch = { events: [{ type, data: {} }, { type: "strict.type", data: {} }] };
    const allOrNone = await api.call("POST", `/v1/tenants/${p.tenant}/owners/o/events/batch`, {
      key,
      body: batch,
    });
    refused(allOrNone, 400, "invalid_request", ["events.1.data"]);
    assert.deepEqual(await stored(api), before);
  }),
);

Deno.test(
  "a type that is registered while its first event is under way is neither overwritten nor hidden",
  registering(async (api) => {
    const { lone } = await world(api), { eventTypes } = api.services;
    for (const scope of [{ level: "platform" }, { level: "tenant", tenant: lone }] as const) {
      const name = `by.${scope.level}`, request = eventTypes.sentBy({ scope, audit: async () => [] });
      await request.check(lone, name, {});
      await eventTypes.put("platform", { name, schema: { type: "array" } });
      await request.committed([{ type: name, duplicate: false }]);
      await assert.rejects(eventTypes.check(lone, name, {}), /must be of type array/);
    }
    assert.deepEqual(await stored(api), ["platform by.platform", "platform by.tenant"]);
  }),
);

Deno.test(
  "the limit of types holds within one batch, and only the events beyond it are refused",
  registering(async (api) => {
    const { lone, loneKey: key } = await world(api), filling = api.kv.atomic();
    for (let i = 2; i < MAX_CUSTOM_TYPES; i++) {
      filling.set(["event_type", lone, `t.${i}`], { name: `t.${i}`, schema: {} });
    }
    await filling.commit();
    const events = ["a", "b", "c", "a", "t.2"].map((type) => ({ type, data: {} }));
    const { body } = await api.call("POST", "/v1/events/batch", { key, body: { events } });
    assert.deepEqual(body.data.map(({ error }: Json) => Boolean(error)), [false, false, true, false, false]);
    assert.match(body.data[2].error.message, /one more than 1000 types/);
    assert.equal((await stored(api)).length, MAX_CUSTOM_TYPES);
    const path = `/v1/tenants/${lone}/event-types`;
    refused(await api.call("PUT", `${path}/c`, { key }), 400, "invalid_request", ["name"]);
    await api.call("DELETE", `${path}/a`, { key });
    assert.equal((await api.call("PUT", `${path}/c`, { key })).status, 201);
  }),
);
