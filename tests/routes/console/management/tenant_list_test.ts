/** The list of tenants, and the URLs that it and System replace. */
import assert from "node:assert/strict";
import { TENANTS_PER_PAGE } from "../../../../actors/accounts/tenants/browse.ts";
import { withApi, world } from "../../api/support.ts";
import { seedOutage } from "../outage.ts";
import { type Got, signedIn } from "../support.ts";

const LIST = "/console/tenants";
const idsOn = ({ text }: Got): string[] => text.match(/(?<=data-tenant=")\w+/g) ?? [];

Deno.test(
  "console tenants: a search finds names, slugs and ids, only in the key's reach",
  withApi(async (api) => {
    const { platform: key, p, q } = await world(api);
    const body = { name: "Müller Freight", slug: "hamburg", external_id: "org/42" };
    const { id } = (await api.call("POST", "/v1/tenants", { key, body })).body;
    const operator = await signedIn(api, key), partner = await signedIn(api, p.key);
    for (const search of [" freight MÜLL ", "hamb", "org/4", "org/42", id]) {
      const path = `${LIST}?q=${encodeURIComponent(search)}`;
      assert.deepEqual([idsOn(await operator.get(path)), idsOn(await partner.get(path))], [[id], []], search);
    }
    assert.deepEqual(idsOn(await partner.get(LIST)), [p.tenant]);
    assert.ok((await operator.get(`${LIST}?view=partners`)).text.includes(`href="/console/${q.id}"`));
    assert.equal((await partner.get(`${LIST}?view=partners`)).status, 403);
    const reader = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
    assert.deepEqual(idsOn(await reader.get(LIST)), []);
  }),
);

Deno.test(
  "console tenants: those with incidents lead with their worst status, and the pages hold each once",
  withApi(async (api) => {
    const { hooli, retail, globex } = await seedOutage(api.services), key = (await api.key()).secret;
    const troubled = [hooli, retail, globex].sort(), others: string[] = [];
    for (let i = 0; i < TENANTS_PER_PAGE; i++) others.unshift(await api.tenant(key, `shop-${i}`));
    const visitor = await signedIn(api, key), first = await visitor.get(LIST);
    const second = await visitor.get(/rel="next" href="([^"]+)/.exec(first.text)![1]!);
    assert.deepEqual(first.text.match(/(?<=data-status=")\w+/g), ["failing", "failing", "disabled"]);
    assert.deepEqual(idsOn(first).slice(0, 3).sort(), troubled);
    assert.deepEqual([...idsOn(first).slice(3), ...idsOn(second)], others);
    assert.deepEqual(idsOn(await visitor.get(`${LIST}?view=incidents`)).sort(), troubled);
    assert.ok(!first.text.includes("/delete"));
  }),
);
