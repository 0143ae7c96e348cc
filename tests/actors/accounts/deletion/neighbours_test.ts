/** What a deletion leaves as it was for the tenants that stay. */
import assert from "node:assert/strict";
import type { EndpointId, TenantId } from "../../../../lib/ids.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../../lib/store/kv.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import type { Json } from "../../../routes/api/support.ts";
import { type World, world } from "../../../support/world.ts";
import { complete, firstSite } from "./support.ts";

Deno.test("deletion: the check of each tenant still leaves room in a commit that holds few checks", async () => {
  await world(async (w) => {
    const site = await firstSite(w), tenants = Array.from({ length: 12 }, (_, i) => `customer_${i}`);
    const event = (id: string, more: Json): Json => ({ type: "order.paid", data: 1, event_id: id, ...more });
    const events = [
      ...tenants.flatMap((tenant) => [event("a", { tenant }), event("b", { tenant, owner: "order" })]),
      ...Array.from({ length: 20 }, (_, i) => event(`c${i}`, { tenant: tenants[0] })),
      ...Array.from({ length: 20 }, (_, i) => event(`d${i}`, { tenant: tenants[0], owner: "order" })),
    ];
    await site.ok("POST", "/v1/events/batch", { events }, site.token, { "idempotency-key": "batch" });
    await Promise.all(Array.from({ length: 24 }, (_, i) => {
      const message = { eventType: "order.paid", eventId: `e${i}`, payload: {} };
      const path = `/api/v1/app/${tenants[i < 12 ? i : 0]}/msg`;
      return site.ok("POST", path, message, site.token, { "idempotency-key": `auto_${i}` });
    }));
    const lists = tenants.map((tenant) => site.ok("GET", `/v1/tenants/${tenant}/events?limit=100`));
    assert.deepEqual((await Promise.all(lists)).map(({ data }) => data.length), [55, ...Array(11).fill(3)]);
  }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT });
});

/** Stores a dead letter of each kind, whose event is not stored. @returns their ids */
async function deadLettersOf(w: World, whose: TenantId, endpoint: EndpointId): Promise<string[]> {
  const { ids } = w.first, event = ids.ulid();
  const item = { event, id: `evt_${event}`, type: "order.paid", attempt: 1, first: 1, replay: false };
  const jobs = [{ kind: "fanout", events: [event], whose }, { kind: "deliver", endpoint, items: [item] }];
  return await Promise.all(jobs.map(async (job) => {
    const id = ids.next("deadLetter");
    await w.store.set(jobKeys.deadLetter(id), { id, job: { v: 1, ...job }, error: "failed", created_at: 0 });
    return id;
  }));
}

Deno.test("deletion: another tenant's dead letters stay, also when their event and endpoint have expired", async () => {
  await world(async (w) => {
    const site = await firstSite(w), doomed = await w.tenant(), staying = await w.tenant();
    const endpoint = await site.ok("POST", `/v1/tenants/${doomed.id}/webhooks`, {
      url: "https://example.com/hook",
      events: ["order.paid"],
    });
    const kept = await deadLettersOf(w, staying.id, w.first.ids.next("endpoint"));
    await site.ok("DELETE", `/v1/tenants/${doomed.id}`);
    await w.settle();
    await deadLettersOf(w, doomed.id, endpoint.id); // as by work in flight, after the first round
    await complete(w);
    const left = await Array.fromAsync(w.store.list({ prefix: jobKeys.deadLetters() }), ({ key }) => key[1]);
    assert.deepEqual(left, kept);
  });
});
