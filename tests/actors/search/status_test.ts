/** The delivery status in the rows of a search. */
import assert from "node:assert/strict";
import { world } from "../../support/world.ts";
import { apiOf, search } from "./support.ts";

Deno.test("search: a row has its deliveries and their last attempts, over the endpoints that the key reaches", () =>
  world(async (w) => {
    const { api, key } = await apiOf(w), partner = await w.partner(), tenant = await w.tenant(partner);
    const [early] = await w.done(w.append(tenant, 1, "order-0"));
    await w.advance(10);
    w.net.at("https://own.example.com/", 204);
    w.net.at("https://partner.example.com/", 502);
    w.net.at("https://platform.example.com/", 410);
    const own = await w.endpoint(tenant, "https://own.example.com/");
    const ofPartner = await w.endpoint(partner, "https://partner.example.com/", { events: ["order.paid"] });
    const ofPlatform = await w.endpoint(null, "https://platform.example.com/", { events: ["order.paid"] });
    await w.advance(10);
    await w.done(w.append(tenant, 1, "order-1"));
    await w.advance(10);
    const statusFor = async (key: string) => {
      const { status, endpoints } = (await search(api, key, { q: "order-1" })).data[0]!.delivery;
      return [
        status,
        ...endpoints.map((one) => `${one.webhook_id} ${one.status} ${one.last_attempt?.http_status}`).sort(),
      ];
    };
    const rows = [`${own.id} succeeded 204`, `${ofPartner.id} retrying 502`, `${ofPlatform.id} failed 410`];
    assert.deepEqual(await statusFor(key), ["failed", ...rows]);
    const partnerKey = await api.key({ level: "partner", partner_id: partner });
    assert.deepEqual(await statusFor(partnerKey.secret), ["retrying", ...rows.slice(0, 2)]);
    const tenantKey = await api.key({ level: "tenant", tenant_id: tenant.id });
    assert.deepEqual(await statusFor(tenantKey.secret), ["succeeded", rows[0]]);
    assert.deepEqual((await search(api, key, { q: early!.id })).data[0]!.delivery, {
      status: "none",
      endpoints: [],
    });
    for (
      const { webhook_id, last_attempt } of (await search(api, key, { q: "order-1" })).data[0]!.delivery
        .endpoints
    ) {
      const listed = await api.call("GET", `/v1/webhooks/${webhook_id}/deliveries`, { key });
      assert.equal(listed.body.data[0].id, last_attempt!.id);
    }
  }));

Deno.test("search: the rows of a full page each have their own status", () =>
  world(async (w) => {
    const { api, key } = await apiOf(w), tenant = await w.tenant(), url = "https://own.example.com/";
    await w.endpoint(tenant, url);
    const wanted: string[] = [];
    for (let i = 0; i < 12; i++) {
      await w.advance(40);
      w.net.at(url, i % 3 === 0 ? 500 : 200);
      for (const { id } of await w.done(w.append(tenant, 1 + i % 2, "order-1"))) {
        wanted.unshift(`${id} ${i % 3 === 0 ? "retrying 500" : "succeeded 200"}`);
      }
      w.net.at(url, 200);
      if (i < 6) await w.done(w.append(tenant, 20, "other"));
    }
    for (const limit of [11, 25]) {
      const { data } = await search(api, key, { q: "order-1", limit: String(limit) });
      assert.deepEqual(
        data.map(({ id, delivery }) =>
          `${id} ${delivery.status} ${delivery.endpoints[0]!.last_attempt?.http_status}`
        ),
        wanted.slice(0, limit),
      );
    }
  }));
