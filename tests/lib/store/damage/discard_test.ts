/** A row that others depend on is damaged, and the operator has no backup. */
import assert from "node:assert/strict";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";

for (const family of ["tenant_external", "tenant", "seq"]) {
  Deno.test(`K3: a discarded ${family} row is rebuilt, so its tenant and its sequence go on`, async () => {
    await using h = await hosted();
    await h.endpoint("a");
    const event = (tenant) => ({ tenant, owner: "o", type: "order.paid", data: {} });
    const send = async (...tenants) =>
      (await h.call("POST", "/v1/events/batch", { events: tenants.map(event) })).body.data;
    await h.arrive((await send("a", "a")).map(({ event }) => event.id));
    const [{ key }] = await h.rows(family), [{ value: before }] = await h.rows("tenant");
    await h.endpoint("b");
    await h.service.system.kv.atomic().set(key, { wrong: "shape" }).commit();
    await h.stop();
    await h.start();
    const [refused, other] = await send("a", "b");
    assert.match(refused.error.message, /is damaged/);
    await h.arrive([other.event.id]);

    const { data: [{ id }] } = await h.get("/v1/platform/dlq");
    assert.equal((await h.call("POST", `/v1/platform/dlq/${id}/discard`)).status, 200);
    let next;
    await eventually("an event is accepted", async () => !([next] = await send("a"))[0].error);
    await h.arrive([next.event.id]);
    assert.equal((await h.rows("seq"))[0].value, 3);
    const [{ value: after }, ...others] = await h.rows("tenant");
    assert.deepEqual([after.id, after.external_id, after.slug, others.length], [
      before.id,
      "a",
      before.slug,
      1,
    ]);
  });
}
