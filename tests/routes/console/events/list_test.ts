/** The Events page: its filters, what its rows show, and the URLs that it replaces. */
import assert from "node:assert/strict";
import { withApi } from "../../api/support.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import { pickyEndpoint, refusedEvents } from "../../../actors/delivery/history/failures/support.ts";
import { type World, world } from "../../../support/world.ts";
import { signedIn, Visitor } from "../support.ts";

const found = (html: string, pattern: RegExp): string[] =>
  Array.from(html.matchAll(pattern), ([, text]) => text!.replaceAll("&amp;", "&"));
const statusesOn = (html: string): string[] => found(html, /data-status="(\w+)"/g);
const eventsOn = (html: string): string[] => found(html, /href="\/console\/events\/(evt_\w+)"/g);

async function scene(w: World) {
  const site = await siteOf(w), picky = await pickyEndpoint(w), visitor = new Visitor(site);
  await site.ok("PUT", "/v1/event-types/order.paid", {});
  await w.done(visitor.signIn(site.token));
  const read = async (path: string): Promise<string> => (await w.done(visitor.get(path))).text;
  return { site, ...picky, visitor, read };
}

Deno.test("events page: each status lists and exports the events with that badge, which their own pages have too", () =>
  world(async (w) => {
    const { site, tenant, id, read } = await scene(w),
      off = await pickyEndpoint(w, "https://off.example.com/in"),
      badges = new Map<string, string>();
    const send = async (status: string, refusals: number, to = tenant): Promise<void> => {
      badges.set((await w.done(w.append(to, refusedEvents(refusals))))[0]!.id, status);
      await w.advance(SECOND_MS);
    };
    await send("failed", 9);
    await w.advance(3 * MINUTE_MS);
    await send("cancelled", 9);
    await w.done(site.ok("POST", `/v1/webhooks/${id}/cancellations`, {}));
    await w.advance(SECOND_MS);
    await send("delivered", 0);
    await send("retrying", 9);
    await send("failed", 9, off.tenant);
    await w.done(site.ok("PATCH", `/v1/webhooks/${off.id}`, { enabled: false }));
    await w.done(site.ok("PATCH", `/v1/webhooks/${id}`, { paused: true }));
    await send("failed", 0, off.tenant); // the API calls it missed
    await send("pending", 0);
    await send("skipped", 0, await w.tenant());
    const groups: Record<string, string[]> = {
      "": [...badges.values()],
      undelivered: ["pending", "retrying", "failed"],
    };
    for (const status of ["", "delivered", "pending", "retrying", "failed", "cancelled", "undelivered"]) {
      const wanted = new Map(
        [...badges].filter(([, badge]) => (groups[status] ?? [status]).includes(badge)).reverse(),
      );
      const html = await read(`/console/platform/events?type=order.paid&status=${status}`);
      assert.deepEqual(
        [eventsOn(html), statusesOn(html)],
        [[...wanted.keys()], [...wanted.values()]],
        status,
      );
      const file = await read(found(html, /href="([^"]*format=jsonl)"/g)[0]!);
      assert.deepEqual(found(file, /"id":"(evt_\w+)"/g), [...wanted.keys()], `the export of ${status}`);
    }
    for (const [event, badge] of badges) {
      assert.equal(statusesOn(await read(`/console/events/${event}`))[0], badge);
    }
  }));

Deno.test("events page: a row has the worst status, its response, the tenant, the owner, the payload and seconds", () =>
  world(async (w) => {
    const { site, tenant, id, read } = await scene(w);
    w.net.at((await w.endpoint(tenant, "https://fine.example.com/in")).url, 200);
    await w.advance(SECOND_MS);
    const [event] = await w.done(w.append(tenant, [{ data: { refusals: 1, note: "<i>x" } }], "inv_7"));
    await w.advance(SECOND_MS);
    const row = async (): Promise<string> =>
      found(await read("/console/platform/events"), /<tbody>(.*?)<\/tr>/gs)[0]!;
    const html = await row();
    assert.deepEqual(statusesOn(html), ["retrying"]);
    for (
      const part of [
        tenant.name,
        "<b>inv_7</b> refusals:1 note:&lt;i&gt;x",
        "1 of 2",
        ">500<",
        `${id}?event=${event!.id}`,
      ]
    ) {
      assert.ok(html.includes(part), part);
    }
    assert.match(html, />\d\d:\d\d:\d\d<\/time>/);
    assert.deepEqual(
      eventsOn(await read("/console/platform/events?q=refusals:1")),
      [event!.id],
      "as the row shows it",
    );
    await w.done(site.ok("DELETE", `/v1/events/${event!.id}/payload`));
    assert.match(await row(), /<b>inv_7<\/b> \(payload erased\)/);
    await w.done(w.append(tenant, [{ data: { text: "x".repeat(100_000) } }], "large"));
    assert.match(await row(), /<b>large<\/b> \([\d.]+ [kK]i?B\)/);
    await w.done(site.ok("POST", `/v1/webhooks/${id}/test`));
    assert.match(await row(), /message:hello/);
  }));

Deno.test("events page: a chip removes only its filter, paging keeps them all, and a refused one stays in the box", () =>
  world(async (w) => {
    const { tenant, read } = await scene(w), list = `/console/${tenant.id}/events`;
    await w.done(w.append(tenant, 1, "a"));
    await w.jump(2 * HOUR_MS);
    await w.done(w.append(tenant, 1, "b"));
    await w.done(w.append(tenant, 26, "a"));
    await w.advance(SECOND_MS);
    const first = await read(`${list}?q=&type=&owner_id=a&status=delivered&range=1h`);
    assert.deepEqual(found(first, /href="([^"]*)" aria-label="Remove/g), [
      `${list}?status=delivered&range=1h`,
      `${list}?owner_id=a&status=delivered`,
    ]);
    await w.advance(SECOND_MS);
    const older = await read(found(first, /rel="next" href="([^"]*)"/g)[0]!);
    assert.deepEqual([first, older].map((html) => [eventsOn(html).length, html.includes("data-live=")]), [[
      25,
      true,
    ], [1, false]]);
    for (const filter of ["status=dead", "since=someday", "channel=a b", "type=order.payed"]) {
      const html = await read(`${list}?q=kept&${filter}`);
      assert.deepEqual(eventsOn(html), [], filter);
      for (const part of ['role="alert"', 'value="kept"', `>${filter.split("=")[1]}</b>`]) {
        assert.ok(html.includes(part), `${filter}: ${part}`);
      }
    }
  }));

Deno.test("event page: Resend reaches an endpoint that was added later, and is not offered for a disabled one", () =>
  world(async (w) => {
    const { site, tenant, id, visitor, read } = await scene(w);
    const page = `/console/events/${(await w.done(w.append(tenant)))[0]!.id}`;
    await w.advance(SECOND_MS);
    await w.done(site.ok("PATCH", `/v1/webhooks/${id}`, { enabled: false }));
    w.net.at((await w.endpoint(tenant, "https://later.example.com/in")).url, 200);
    const html = await read(page), actions = found(html, /action="([^"]*\/resend)"/g);
    assert.deepEqual([statusesOn(html), actions.length], [["delivered", "delivered", "skipped"], 1]);
    assert.equal((await w.done(visitor.post(actions[0]!, { back: "event" }))).location, page);
    await w.advance(MINUTE_MS);
    assert.deepEqual(statusesOn(await read(page)), ["delivered", "delivered", "delivered"]);
  }));

Deno.test(
  "failed attempts: a key that cannot read events exports them from the endpoints",
  withApi(async (api) => {
    const visitor = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
    const [list] = found((await visitor.get("/console/platform/endpoints")).text, /href="([^"]*attempts)"/g);
    const [href] = found((await visitor.get(list!)).text, /href="([^"]*attempts\/export[^"]*)/g);
    assert.match((await visitor.get(href!)).headers.get("content-type")!, /text\/csv/);
  }),
);

Deno.test("events page: the Undelivered tab keeps the search and the filters, pages, and says when it is empty", () =>
  world(async (w) => {
    const { tenant, read } = await scene(w), list = `/console/${tenant.id}/events`;
    const tabOf = (html: string): string => found(html, /href="([^"]*)"[^>]*>Undelivered</g)[0]!;
    assert.match(await read(tabOf(await read(list))), /No undelivered events/);
    const invoice = (refusals: number, currency: string) => ({ data: { refusals, currency } });
    const wanted = await w.done(w.append(tenant, Array.from({ length: 26 }, () => invoice(9, "CHF")), "a"));
    await w.done(w.append(tenant, [invoice(0, "CHF"), invoice(9, "EUR")], "a"));
    await w.done(w.append(tenant, [invoice(9, "CHF")], "b"));
    await w.advance(30 * SECOND_MS);
    const first = await read(tabOf(await read(`${list}?q=CHF&owner_id=a`)));
    assert.match(first, /aria-current[^>]*>Undelivered</);
    const second = await read(found(first, /href="([^"]*)" data-next/g)[0]!);
    assert.deepEqual([...eventsOn(first), ...eventsOn(second)], wanted.map(({ id }) => id).reverse());
  }));
