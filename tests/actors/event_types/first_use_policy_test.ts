/** The tenant policy `unknown_types`, which overrides `PM_UNKNOWN_TYPES`. */
import assert from "node:assert/strict";
import { MAX_TYPES_BY_POLICY } from "../../../actors/event_types/first_use.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { type Api, type Json, refused, withApi, world } from "../../routes/api/support.ts";

async function setPolicy(api: Api, tenant: TenantId, unknown_types: "refuse" | "register"): Promise<void> {
  const key = tenantKeys.tenant(tenant), row = (await api.services.kv.get(key)).value!;
  await api.kv.atomic().set(key, { ...row, policy: { ...row.policy, unknown_types } }).commit();
}

for (const [setting, policy] of [["refuse", "register"], ["register", "refuse"]] as const) {
  Deno.test(
    `the policy "${policy}" overrides the setting "${setting}" on each way in, for that tenant alone`,
    withApi(async (api) => {
      const { platform: key, p, q } = await world(api);
      await setPolicy(api, p.tenant, policy);
      let count = 0;
      for (const [tenant, mode] of [[p.tenant, policy], [q.tenant, setting]]) {
        const owner = `/v1/tenants/${tenant}/owners/one/events`;
        const ways: [path: string, body: (event: object) => object][] = [
          ["/v1/events", (event) => ({ ...event, tenant })],
          [owner, (event) => event],
          [`${owner}/batch`, (event) => ({ events: [event] })],
        ];
        for (const [path, body] of ways) {
          const type = `new.type${count++}`;
          const { status } = await api.call("POST", path, { key, body: body({ type, data: {} }) });
          const read = await api.call("GET", `/v1/event-types/${type}`, { key });
          assert.deepEqual(
            [status < 300, read.status],
            mode === "register" ? [true, 200] : [false, 404],
            path,
          );
        }
      }
      const events = [p, q, p].map(({ tenant }) => ({ tenant, type: "one.batch", data: {} }));
      const { body } = await api.call("POST", "/v1/events/batch", { key, body: { events } });
      assert.deepEqual(
        body.data.map(({ error }: Json) => error ? "refuse" : "register"),
        [policy, setting, policy],
      );
    }, { unknownTypes: setting }),
  );
}

Deno.test(
  "under the policy an event is accepted when its type cannot be stored",
  withApi(async (api) => {
    const { platform: key, p, q } = await world(api);
    const send = (tenant: string, type: string) =>
      api.call("POST", "/v1/events", { key, body: { tenant, type, data: {} } });
    const statusOf = async (type: string) =>
      (await api.call("GET", `/v1/event-types/${type}`, { key })).status;
    for (const { tenant } of [p, q]) await setPolicy(api, tenant, "register");
    await api.call("POST", `/v1/tenants/${q.tenant}/identities`, { key, body: { display_name: "N" } });
    assert.ok((await send(p.tenant, "message.sent")).status < 300);
    assert.equal(await statusOf("message.sent"), 404);
    refused(await send(q.tenant, "message.sent"), 400, "invalid_request", ["type"]);
    refused(await send(p.tenant, "webhook.test"), 400, "invalid_request", ["type"]);

    const filling = api.kv.atomic();
    for (let i = 1; i < MAX_TYPES_BY_POLICY; i++) {
      filling.set(["event_type", p.id, `t.${i}`], { name: `t.${i}`, schema: {} });
    }
    await filling.commit();
    const events = ["a..b", ".x", "123"].map((type) => ({ tenant: p.tenant, type, data: {} }));
    const { text } = await api.call("POST", "/v1/events/batch", { key: p.key, body: { events } });
    assert.doesNotMatch(text, /"error"/);
    const put = async (type: string) =>
      (await api.call("PUT", `/v1/event-types/${type}`, { key: p.key })).status;
    assert.deepEqual([await put("a..b"), await put(".x"), await put("123")], [200, 201, 201]);
  }),
);
