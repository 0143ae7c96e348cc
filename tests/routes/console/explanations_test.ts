/** Pages say why an event waits or was not sent, in words that fit the endpoint and the visitor. */
import assert from "node:assert/strict";
import type { Json } from "../api/support.ts";
import { responding, URLS } from "../../lib/destinations/chat/support.ts";
import { returning, scene } from "../../actors/delivery/transform/support.ts";
import { Visitor } from "./support.ts";

type Scene = Parameters<Parameters<typeof scene>[0]>[0];

const wordsOf = (html: string): string =>
  html.replace(/<[^>]*>/g, " ").replaceAll("&#39;", "'").replace(/\s+/g, " ");

async function portal({ api, call, tenant }: Scene, mode = "manage") {
  const visitor = new Visitor(api);
  await visitor.enter((await call("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode })).url);
  return { visitor, read: async (path: string) => wordsOf((await visitor.get(`/console/${path}`)).text) };
}

const addChat = ({ call, tenant }: Scene, integration: keyof typeof URLS, more = {}): Promise<Json> =>
  call("POST", `/v1/tenants/${tenant.id}/webhooks`, {
    url: URLS[integration],
    integration,
    events: ["*"],
    ...more,
  });

Deno.test(
  "event page: names chats, and says what waits for a rate limit and what is transformed",
  scene(async (s) => {
    const { w, call, tenant } = s, { read } = await portal(s);
    const [plain] = await w.done(w.append(tenant));
    await w.advance(100);
    const teams = await addChat(s, "teams"), slack = await addChat(s, "slack", { description: "#orders" });
    const events = [];
    for (let i = 0; i < 20; i++) events.push(...await w.done(w.append(tenant)));
    await w.advance(4_000);
    const limits = async (event: string) => {
      const { endpoints } = await call("GET", `/v1/events/${event}/trace`);
      return [s.id, teams.id, slack.id].map((id) =>
        endpoints.find((one: Json) => one.webhook_id === id).rate_limit
      );
    };
    assert.deepEqual(await limits(events[0]!.id), [undefined, undefined, undefined]);
    assert.deepEqual(await limits(events.at(-1)!.id), [undefined, 0.08, 1]);
    const page = await read(`events/${events.at(-1)!.id}`);
    assert.match(page, /Teams: Pending: waits for the rate limit/);
    assert.match(page, /#orders https:\/\/hooks\.slack\.com.*rate limit is 1 a second/);
    assert.match(page, /A transformation decides what is sent to (Teams, #orders|#orders, Teams)\./);
    assert.doesNotMatch(page, /as signed and sent/);
    assert.match(await read(`events/${plain!.id}`), /as signed and sent/);
    assert.match(await read(`${tenant.id}/endpoints`), / Teams /);
  }),
);

Deno.test(
  "endpoint pages: say that the code holds or skips the events",
  scene(async (s) => {
    const { w, tenant, id, set } = s, { read } = await portal(s);
    await set(returning("{ body: event.data.none.name }"));
    await w.done(w.append(tenant));
    await w.advance(2_000);
    assert.match(await read(`endpoints/${id}`), /Failing .*The transformation fails .*Undelivered 1 /);
    await set(returning("{ cancel: true }"));
    await w.advance(10_000);
    assert.match(await read(`endpoints/${id}`), /The transformation skips events/);
  }),
);

Deno.test(
  "endpoint pages: a deleted chat webhook is explained until it has a new URL",
  scene(async (s) => {
    const { w, call, tenant } = s, { read } = await portal(s), { id } = await addChat(s, "slack");
    await call("DELETE", s.base);
    w.net.at(URLS.slack, responding(404, "no_service"));
    const [event] = await w.done(w.append(tenant));
    await w.advance(2_000);
    await w.done(w.append(tenant));
    await w.advance(2_000);
    await call("PATCH", `/v1/webhooks/${id}`, { description: "#orders" });
    const gone = await read(`endpoints/${id}`);
    assert.match(
      gone,
      /Slack says that this webhook or its channel is gone.*Undelivered 2 Need a resend 1 Last response 404/,
    );
    const traced = await read(`events/${event!.id}`);
    assert.match(traced, /Failed.*The endpoint is disabled\. If it is enabled/);
    assert.doesNotMatch(traced, /Retrying|payload gone/);
    await call("PATCH", `/v1/webhooks/${id}`, { url: `${URLS.slack}2` });
    assert.match(
      await read(`endpoints/${id}`),
      /Disabled automatically URL changed, not tried yet\. Enable it/,
    );
  }),
);

Deno.test(
  "portal: speaks of links instead of keys, without codes, and offers a reader no action",
  scene(async (s) => {
    const { id } = s, { visitor } = await portal(s), reader = await portal(s, "read");
    await visitor.get(`/console/endpoints/${id}/settings`);
    const refused = await visitor.post(`/console/endpoints/${id}/settings`, {
      all: "1",
      url: "http://hooks.example.com/",
    });
    assert.match(wordsOf(refused.text), /must use https(?! \()/i);
    assert.doesNotMatch(refused.text, /\(scheme\)/);
    await s.call("PATCH", s.base, { enabled: false });
    const disabled = await reader.read(`endpoints/${id}`);
    assert.match(disabled, /This endpoint is disabled/);
    assert.doesNotMatch(disabled, /Enable|Resend|Send test/);
    const denied = await reader.read(`endpoints/${id}/delete`);
    assert.match(denied, /Your link does not allow this/);
    assert.doesNotMatch(denied, /a key|webhooks:manage/);
  }),
);
