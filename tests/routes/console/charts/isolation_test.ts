/** Charts and their lists show a visitor only the attempts within their reach. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { URL_OK, withApi, world } from "../../api/support.ts";
import { signedIn, Visitor } from "../support.ts";
import { barsOf, record } from "./support.ts";

Deno.test(
  "charts: portal, tenant, identity and partner sessions count and list only their own attempts",
  withApi(async (api) => {
    const { platform, p, q, identityKey } = await world(api);
    const create = async (key: string, scope = "") =>
      (await api.call("POST", `/v1${scope}/webhooks`, { key, body: { url: URL_OK, events: ["*"] } })).body;
    const own = await create(platform, `/tenants/${p.tenant}`), partners = await create(p.key);
    const foreign = [await create(platform, `/tenants/${q.tenant}`), await create(platform)];
    await record(api.services, [
      ...[own, partners].map((endpoint) => ({ endpoint, partner: p.id, at: api.now })),
      ...foreign.map((endpoint) => ({ endpoint, at: api.now })),
    ]);
    api.now += MINUTE_MS;
    const portal = new Visitor(api), link = { key: platform, body: { mode: "read" } };
    await portal.enter((await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, link)).body.url);
    for (
      const [visitor, place, listed] of [
        [portal, p.tenant, [own]],
        [await signedIn(api, p.tenantKey), p.tenant, [own]],
        [await signedIn(api, identityKey), p.tenant, [own]],
        [await signedIn(api, p.key), p.id, [own, partners]],
      ] as const
    ) {
      const { text, href } = barsOf(
        (await visitor.get(`/console/${visitor === portal ? `endpoints/${own.id}` : place}?range=month`))
          .text,
        "attempts",
      )
        .at(-1)!;
      assert.match(text, new RegExp(`: ${listed.length} delivered`));
      // A cursor names an endpoint, but only as a position.
      for (const cursor of ["", `&cursor=whk_${"0".repeat(26)}.`]) {
        const rows = (await visitor.get(href + cursor)).text.matchAll(/(whk_\w+)\/deliveries\/dlv_/g);
        assert.deepEqual(new Set(Array.from(rows, ([, id]) => id)), new Set(listed.map(({ id }) => id)));
      }
      const hidden = [...foreign, ...place === p.id ? [] : [partners]].map(({ id }) => `endpoints/${id}`);
      for (const path of ["platform", q.id, q.tenant, ...place === p.id ? [] : [p.id], ...hidden]) {
        assert.ok([403, 404].includes((await visitor.get(`/console/${path}/activity`)).status), path);
      }
    }
  }),
);
