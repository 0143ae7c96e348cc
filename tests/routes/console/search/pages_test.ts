/** The search page and the event list: whose events they show, and what they claim to have searched. */
import assert from "node:assert/strict";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { withApi, world } from "../../api/support.ts";
import { jsonLines, orders, withAttempts } from "../../api/export/support.ts";
import { signedIn, type Visitor } from "../support.ts";

const linkOf = (html: string, text: string): string =>
  new RegExp(`href="([^"]*)"[^>]*>${text}<`).exec(html)![1]!.replaceAll("&amp;", "&");
const read = async (visitor: Visitor, path: string): Promise<string> => (await visitor.get(path)).text;

Deno.test(
  "event list: it has the events of all tenants in reach, with filters and an export",
  withApi(async (api) => {
    const { p, q, platform } = await world(api);
    await withAttempts(api, p.key, p.tenant, ["cart-p"]);
    await withAttempts(api, q.key, q.tenant, ["cart-q"]);
    const operator = await signedIn(api, platform), partner = await signedIn(api, p.key);
    const carts = (text: string) => [...new Set(text.match(/cart-[pq]/g))];
    const table: [visitor: Visitor, path: string, shown: string[]][] = [
      [operator, "/console/platform/events", ["cart-q", "cart-p"]],
      [operator, `/console/platform/events?tenant_id=${q.tenant}`, ["cart-q"]],
      [operator, `/console/${p.id}/events`, ["cart-p"]],
      [operator, `/console/${p.tenant}/events?tenant_id=${q.tenant}`, ["cart-p"]],
      [partner, "/console/find?q=cart", ["cart-p"]],
    ];
    for (const [visitor, path, shown] of table) {
      const html = await read(visitor, path);
      assert.deepEqual(carts(html.replace(/<\/?mark>/g, "")), shown, path);
      assert.deepEqual(carts(await read(visitor, linkOf(html, "JSON Lines"))), shown, `export of ${path}`);
    }
    assert.match(
      await read(partner, `/console/${p.id}/events?tenant_id=${q.tenant}`),
      /No tenant has this id/,
    );
  }),
);

Deno.test(
  "search page: it names the range that it searched, and pages through a relative one",
  withApi(async (api) => {
    const { lone, loneKey } = await world(api);
    await withAttempts(api, loneKey, lone, orders(30));
    const visitor = await signedIn(api, loneKey);
    const first = await read(visitor, "/console/find?q=order&range=1h");
    assert.match(first, /25 events found so far\..*Older events are not searched yet/);
    assert.equal(jsonLines(await read(visitor, linkOf(first, "JSON Lines"))).length, 30);
    api.now += 2 * HOUR_MS;
    assert.match(await read(visitor, linkOf(first, "Show more")), /30 events found\./);

    const none = await read(visitor, "/console/find?q=order&range=1h");
    assert.match(none, /No event in this time range matches\..*back to 2026-10-09 13:00:30 UTC/);
    assert.match(await read(visitor, linkOf(none, "Search all stored events")), /25 events found/);

    const byId = await read(visitor, "/console/find?q=order-7");
    assert.match(byId, /1 event found\..*Payloads were not searched/);
    assert.match(await read(visitor, linkOf(byId, "Search payloads too")), /Searched 30 events/);
  }),
);

Deno.test(
  "search page: a tenant's whole name opens it, also where a scan would take long",
  withApi(async (api) => {
    const { platform } = await world(api), visitor = await signedIn(api, platform);
    const create = async (slug: string, name: string): Promise<string> =>
      (await api.call("POST", "/v1/tenants", { key: platform, body: { slug, name } })).body.id;
    const shop = await create("corner", "Corner Shop");
    await create("numbered", "71001");
    const { search } = api.services, find = search.find.bind(search);
    // As on a large store, the first request does not finish the scan.
    search.find = async (request) => ({ ...await find(request), next: {} as never });
    const opened = async (words: string) =>
      (await visitor.get(`/console/find?q=${encodeURIComponent(words)}`)).location;
    assert.equal(await opened("corner shop"), `/console/${shop}`);
    assert.equal(await opened("corner s"), null, "a part of a name may be text in an older payload");
    assert.equal(await opened("71001"), null, "a number may be an order");
  }),
);

Deno.test(
  "search page: after no match it says why, and offers a wider search",
  withApi(async (api) => {
    const { lone, loneKey } = await world(api);
    await withAttempts(api, loneKey, lone, ["order-71001", "order-710010"]);
    const visitor = await signedIn(api, loneKey);
    const words = await read(visitor, "/console/find?q=my+2+parcels+71001");
    assert.match(words, /No event matches\..*Every word must match\./);
    const alone = await read(visitor, linkOf(words, "Search for 71001 alone"));
    assert.match(alone, /1 event found\./);
    assert.doesNotMatch(alone, /must match|only whole/);
    const part = await read(visitor, "/console/find?q=7100");
    assert.match(await read(visitor, linkOf(part, "Search inside longer numbers")), /2 events found\./);
  }),
);

Deno.test(
  "event page: an erased event is not offered for a resend",
  withApi(async (api) => {
    const { lone: tenant, loneKey: key } = await world(api), visitor = await signedIn(api, key);
    await api.call("PUT", `/v1/tenants/${tenant}/event-types/order.paid`, { key, body: { schema: true } });
    const { id } =
      (await api.call("POST", "/v1/events", { key, body: { tenant, type: "order.paid", data: {} } })).body
        .event;
    api.now += 1_000;
    await withAttempts(api, key, tenant, []);
    assert.match(
      await read(visitor, `/console/events/${id}`),
      /data-rule="created_after_event".*action="[^"]*\/resend"/s,
    );
    await api.call("DELETE", `/v1/events/${id}/payload`, { key });
    const erased = await read(visitor, `/console/events/${id}`);
    assert.match(erased, /data-rule="created_after_event".*The payload was erased/s);
    assert.doesNotMatch(erased, /\/resend"/);
  }),
);
