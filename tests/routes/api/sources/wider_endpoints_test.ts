/** Which endpoints beyond its own handlers get a source's events. */
import assert from "node:assert/strict";
import { type sceneOf, SECRET, withScene } from "./support.ts";

type Scene = Awaited<ReturnType<typeof sceneOf>>;

Deno.test(
  "S1: an endpoint of a partner or the platform gets a source's events only if it names them",
  withScene(async (s: Scene) => {
    const partner = await s.w.partner(),
      tenant = await s.w.tenant(partner),
      ofTenant = `/v1/tenants/${tenant.id}`;
    const { url } = await s.ok("POST", `${ofTenant}/sources`, {
      name: "stripe",
      provider: "stripe",
      secrets: [SECRET],
    });
    const cases = [
      [null, "*", 0],
      [partner, "*", 0],
      [tenant, "*", 1],
      [null, "stripe.*", 1],
      [partner, "stripe.invoice.paid", 1],
    ] as const;
    const urlOf = (i: number): string => `https://hooks.example.com/${i}`, ids: string[] = [];
    for (const [i, [scope, type]] of cases.entries()) {
      ids.push((await s.w.endpoint(scope, urlOf(i), { events: [type] })).id);
    }
    await s.w.advance(10);
    const { id } = JSON.parse((await s.send("evt_1", { url })).text);
    await s.w.advance(100);
    await s.site.ask("POST", `/v1/webhooks/${ids[0]}/resend`, { status: "all", event_ids: [id] });
    await s.w.advance(20_000);
    assert.deepEqual(cases.map((_, i) => s.w.net.to(urlOf(i)).length), cases.map(([, , count]) => count));
    const sent = { tenant: tenant.id, type: "order.paid", data: 1 };
    await s.ok("POST", "/v1/events", sent);
    assert.equal((await s.got(urlOf(0))).length, 1);
  }),
);
