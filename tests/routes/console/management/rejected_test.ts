/** The tab of rejected events. */
import assert from "node:assert/strict";
import { withApi } from "../../api/support.ts";
import { BAD, scene } from "../../../actors/ingest/rejections/support.ts";
import { customerOf } from "../portal/support.ts";
import { type Got, signedIn, Visitor } from "../support.ts";

const TAB = "/console/platform/events/rejected";
const idsOn = ({ text }: Got): string[] => text.match(/(?<=<li id=")rej_\w+/g) ?? [];

Deno.test(
  "console rejected: the tab pages, searches by names, and opens an entry with its schema",
  withApi(async (api) => {
    const { send, list, platform, p, loneKey } = await scene(api), visitor = await signedIn(api, platform);
    await send(
      { ...BAD, tenant: p.tenant, owner: "<i>ord_7" },
      (await api.key({ name: "Billing worker" })).secret,
    );
    await send({ events: Array(15).fill(BAD) }, loneKey, "/v1/events/batch");
    const ids = (await list()).map(({ id }) => id), first = await visitor.get(TAB);
    const second = await visitor.get(/rel="next" href="([^"]+)/.exec(first.text)![1]!);
    assert.deepEqual([...idsOn(first), ...idsOn(second)], ids.toReversed());
    assert.match((await visitor.get("/console/platform/events")).text, /events\/rejected"[^/]*>16</);
    for (const search of ["ord_7", "billing+WORKER", "pp-one"]) {
      assert.deepEqual(idsOn(await visitor.get(`${TAB}?q=${search}`)), [ids[0]], search);
    }
    const pane = (await visitor.get(`${TAB}?id=${ids[0]}`)).text.split('id="detail"')[1]!;
    assert.match(pane, /data-status="rejected"[^]*pp-one[^]*Billing worker[^]*&lt;i&gt;ord_7/);
    assert.equal((await visitor.get(/href="([^"]*event-types[^"]*)/.exec(pane)![1]!)).status, 200);
  }),
);

Deno.test(
  "console rejected: a tenant's key sees its own without a wider key's name, and the portal sees none",
  withApi(async (api) => {
    const { send, platform: key, p, loneKey } = await scene(api), base = `/console/${p.tenant}/events`;
    await send({ ...BAD, tenant: p.tenant }, (await api.key({ name: "Billing worker" })).secret);
    await send(BAD, loneKey);
    const own = await (await signedIn(api, p.tenantKey)).get(`${base}/rejected`);
    assert.deepEqual([idsOn(own).length, own.text.includes("Billing worker")], [1, false]);
    const portal = new Visitor(api), link = { key, body: { mode: "manage" } };
    await portal.enter((await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, link)).body.url);
    assert.equal((await portal.get(`${base}/rejected`)).status, 404);
    const events = await portal.get(base);
    assert.deepEqual([events.status, /rejected/i.test(events.text)], [200, false]);
  }),
);

Deno.test(
  "console rejected: a search of events links to the rejected ones that it matches, within the key's reach",
  withApi(async (api) => {
    const { send, platform, p, loneKey } = await scene(api), visitor = await signedIn(api, platform);
    for (const owner of ["order-GB1", "order-FR2"]) await send({ ...BAD, tenant: p.tenant, owner });
    const linkOn = ({ text }: Got): string | undefined =>
      /1 rejected event matches.*?href="([^"]+)/.exec(text)?.[1];
    const find = "/console/find?q=order-GB1", list = "/console/platform/events?q=order-GB1";
    for (const path of [find, list]) {
      assert.equal(idsOn(await visitor.get(linkOn(await visitor.get(path))!)).length, 1);
    }
    assert.ok((await visitor.get("/console/platform/events?q=none")).text.includes(`${TAB}?q=none`));
    for (const other of [await signedIn(api, loneKey), await customerOf(api, platform, p.tenant)]) {
      assert.equal(linkOn(await other.get(find)), undefined);
    }
  }),
);

Deno.test(
  "rejected events: a search without a match says that repeats have lost their ids",
  withApi(async (api) => {
    const { send, platform: key, loneKey } = await scene(api), visitor = await signedIn(api, key);
    const search = async (query: string) =>
      (await api.call("GET", `/v1/rejected-events?${query}`, { key })).body;
    await send(BAD, loneKey);
    assert.equal((await search("q=inv-130")).warnings, undefined);
    const events = Array.from({ length: 60 }, (_, i) => ({ ...BAD, event_id: `inv-${100 + i}` }));
    await send({ events }, loneKey, "/v1/events/batch");
    const { data, warnings } = await search("q=inv-130");
    assert.deepEqual([data, warnings[0].path], [[], "q"]);
    for (const text of [warnings[0].message, (await visitor.get(`${TAB}?q=inv-130`)).text]) {
      assert.match(text, /the ids of 40 rejected events are not stored/);
    }
    for (const query of ["q=inv-101", "q=inv-130&type=other"]) {
      assert.equal((await search(query)).warnings, undefined);
    }
  }),
);
