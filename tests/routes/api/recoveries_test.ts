/** Recoveries over the API: counted first, started, watched, paused and cancelled. */
import assert from "node:assert/strict";
import type { EndpointId } from "../../../lib/ids.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { eventually } from "../../support/within.ts";
import { type Json, refused, URL_OK, withApi, world } from "./support.ts";

Deno.test(
  "recovery over the API: counted, started, watched, paused, resumed and cancelled",
  withApi(async (api) => {
    const { lone, loneKey: key } = await world(api);
    const { body: { id } } = await api.call("POST", `/v1/tenants/${lone}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["*"] },
    });
    const path = `/v1/webhooks/${id}/recoveries`;
    const enable = (enabled: boolean) => api.call("PATCH", `/v1/webhooks/${id}`, { key, body: { enabled } });
    await enable(false);
    const owner = { kind: "custom", tenant: lone, id: "o" } as const;
    for (const type of ["order.paid", "order.paid", "order.sent"]) {
      const event = await api.services.owners.run(owner, (tx) => tx.append({ type, data: {} }));
      await api.kv.set(recoveryKeys.missed(id as EndpointId, event.key), true);
      api.now += 1;
    }
    const count = async (body: Json) => {
      const answer = await api.call("POST", path, { key, body: { ...body, dry_run: true } });
      assert.equal(answer.status, 200, answer.text);
      return answer.body;
    };
    assert.deepEqual(await count({}), { count: 3 });
    assert.deepEqual(await count({ types: ["order.sent"] }), { count: 1 });
    assert.deepEqual(await count({ what: ["dead", "failing"] }), { count: 0 });
    refused(await api.call("POST", path, { key, body: {} }), 409, "invalid_state");
    await enable(true);
    const started = await api.call("POST", path, { key });
    assert.deepEqual(
      [started.status, started.body.state, started.body.count],
      [202, "running", 3],
      started.text,
    );
    const one = `${path}/${started.body.id}`;
    const queued = await eventually("they are queued", async () => {
      const { body } = await api.call("GET", one, { key });
      return body.queued === 3 && body;
    });
    assert.deepEqual([queued.state, queued.delivered, queued.reason], ["running", 0, null]);
    const change = (state: string) => api.call("PATCH", one, { key, body: { state } });
    for (const state of ["paused", "running", "cancelled", "cancelled"]) {
      const { body, text } = await change(state);
      assert.equal(body.state, state, text);
    }
    refused(await change("running"), 409, "invalid_state");
    const { data } = (await api.call("GET", path, { key })).body;
    assert.deepEqual(data.map(({ id, state }: Json) => [id, state]), [[started.body.id, "cancelled"]]);
    const nobody = `${path}/${api.services.ids.next("recovery")}`;
    refused(await api.call("GET", nobody, { key }), 404, "recovery_not_found");
    refused(await api.call("PATCH", nobody, { key, body: { state: "paused" } }), 404, "recovery_not_found");
    const audit = await api.call("GET", "/v1/audit-events?action=webhook.recovery_started", { key });
    assert.deepEqual(audit.body.data.map((entry: Json) => entry.subject), [id]);
  }),
);
