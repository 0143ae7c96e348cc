/** An event's page shows each endpoint's last response, as text, to those who may read it. */
import assert from "node:assert/strict";
import type { DialResult } from "../../../../lib/runtime/ports.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import {
  readLastResponse,
  SHOWN_RESPONSE_CHARS,
} from "../../../../routes/console/pages/event/last_response.tsx";
import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import type { Received } from "../../../support/network.ts";
import { type World, world } from "../../../support/world.ts";
import { Visitor } from "../support.ts";

const response = (status: number, text: string): DialResult => (
  { kind: "response", status, retryAfter: null, body: new TextEncoder().encode(text) }
);

async function scene(w: World) {
  const site = await siteOf(w), tenant = await w.tenant();
  async function pageFor(key: string, event: string): Promise<string> {
    const visitor = new Visitor(site);
    await w.done(key.startsWith("http") ? visitor.enter(key) : visitor.signIn(key));
    const { status, text } = await w.done(visitor.get(`/console/events/${event}`));
    assert.equal(status, 200);
    return text;
  }
  return { site, tenant, pageFor };
}

Deno.test("event page: each endpoint has its last response as text, or the reason that there is none", () =>
  world(async (w) => {
    const { site, tenant, pageFor } = await scene(w), settings = { retry_schedule: [60] };
    let tries = 0;
    const replies = {
      picky: ({ body }: Received) =>
        response(
          422,
          `<b>Unknown currency</b> \u202e${JSON.parse(body).type === "order.paid" ? ++tries : 0}`,
        ),
      wordy: () => response(500, `${"x".repeat(SHOWN_RESPONSE_CHARS)} the end`),
      mute: () => 404,
      fine: () => 200,
    };
    for (const [name, reply] of Object.entries(replies)) {
      w.net.at((await w.endpoint(tenant, `https://${name}.example.com/in`, settings)).url, reply);
    }
    await w.advance(SECOND_MS);
    const [event] = await w.done(w.append(tenant));
    await w.advance(3 * MINUTE_MS);
    const rows = (await pageFor(site.token, event!.id)).split("<tr data-state");
    const rowOf = (name: string): string =>
      rows.slice(1).find((row) => row.includes(`${name}.example`))!.split("</tr>")[0]!;
    assert.match(rowOf("picky"), /<samp>&lt;b&gt;Unknown currency&lt;\/b&gt; \\u202e2<\/samp>/i);
    assert.match(rowOf("wordy"), /x…<\/samp><a [^>]*attempt=2#detail">See the rest/);
    assert.match(rowOf("mute"), /class="last-response">[^<]*404/);
    assert.doesNotMatch(rowOf("fine"), /last-response/);
  }));

Deno.test("event page: a response is shown only to those who may read it, and not once the event is erased", () =>
  world(async (w) => {
    const { site, tenant, pageFor } = await scene(w);
    w.net.at((await w.endpoint(tenant, "https://own.example.com/in")).url, response(422, "own words"));
    const url = "https://platform.example.com/in";
    w.net.at(url, response(422, "platform words"));
    await w.done(site.ok("POST", "/v1/webhooks", { url, events: ["*"] }));
    await w.advance(SECOND_MS);
    const [event] = await w.done(w.append(tenant));
    await w.advance(15 * SECOND_MS);
    const seenBy = async (key: string): Promise<string[]> =>
      (await pageFor(key, event!.id)).match(/\w+(?= words)/g)?.sort() ?? [];
    const link = await w.done(site.ok("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode: "read" }));
    assert.deepEqual(await seenBy(site.token), ["own", "platform"]);
    assert.deepEqual(await seenBy(link.url), ["own"]);
    assert.deepEqual(await seenBy((await site.key({ permissions: ["events:read"] })).secret), []);
    await w.done(site.ok("DELETE", `/v1/events/${event!.id}/payload`));
    assert.deepEqual(await seenBy(site.token), []);
    assert.match(await pageFor(site.token, event!.id), /The response was erased/);
  }));

Deno.test("event page: an identity's key is told that the response is hidden", () =>
  world(async (w) => {
    const { site, tenant } = await scene(w), row = await w.endpoint(tenant, "https://own.example.com/in");
    w.net.at(row.url, response(422, "own words"));
    await w.advance(SECOND_MS);
    const [event] = await w.done(w.append(tenant));
    await w.advance(15 * SECOND_MS);
    const { endpoints: [traced] } = await site.ok("GET", `/v1/events/${event!.id}/trace`);
    const c = {
      services: site.services,
      visitor: { key: { level: "identity", permissions: ["events:read"] } },
    };
    const shown = JSON.stringify(await w.done(readLastResponse(c as never, row, traced, false)));
    assert.match(shown, /^{"explanation":".*The response is hidden/);
  }));
