/** The first page says what needs a person, and its figures are those of the rows in the store. */
import assert from "node:assert/strict";
import { hourOf } from "../../../../actors/delivery/stats/stats.ts";
import { type EventKey, idAt } from "../../../../lib/ids.ts";
import { attemptKeys } from "../../../../lib/store/rows/attempts.ts";
import { consoleKeys } from "../../../../lib/store/rows/console.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { wordsOf } from "../../../../actors/incidents/response_text.ts";
import { nowOf } from "../../../../actors/incidents/incidents.ts";
import { type Place, placeOf } from "../../../../routes/console/reach.ts";
import { type Api, withApi, world } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { storeAttempt } from "../../../support/store_attempt.ts";
import { SAID, seedOutage } from "../outage.ts";
import { seed } from "../seed.ts";
import { incidentsOn as incidents, needsOn } from "../incidents.ts";
import { signedIn } from "../support.ts";

async function count(api: Api, prefix: Deno.KvKey): Promise<number> {
  return (await Array.fromAsync(api.kv.list({ prefix }))).length;
}

Deno.test(
  "dashboard: the title counts the incidents, the service's own come first, then the largest, and each says whose, why and how many events",
  withApi(async (api) => {
    const o = await seedOutage(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const { needs, rows, text } = await incidents(visitor, "/console/platform");
    assert.equal(needs, 5);
    assert.match(text, /<title>Dashboard \(5\) · /);
    assert.deepEqual(rows.map((row) => [row.who, row.status, row.events]), [
      ["System", "failed", o.stuck],
      ["Hooli", "failing", o.waiting.ledger],
      ["2 tenants", "disabled", o.missed],
      ["Acme Retail", "failing", o.waiting.fulfilment],
      ["Hooli", "failed", o.missedBefore],
    ]);
    assert.equal(await count(api, recoveryKeys.allMissed()), o.missed + o.missedBefore);
    const [, ledger, off, fulfilment, analytics] = rows;
    assert.match(text, /Service faults .*dead letter.*>Incidents .*Ledger/s);
    assert.match(ledger!.text, /Ledger.* timeout /);
    assert.match(off!.text, /3 endpoints.*Edge gateway, Portal hooks and 1 more/);
    assert.ok(fulfilment!.cause.startsWith(`500 ${SAID.replaceAll('"', "&quot;")}`), fulfilment!.cause);
    assert.ok(analytics!.html.includes(`/endpoints/${o.analytics.id}/resend`));
  }),
);

Deno.test(
  "dashboard: a tenant and a partner see their own incidents alone, on every page's badge, too",
  withApi(async (api) => {
    const w = await world(api), { hooli, waiting } = await seedOutage(api.services);
    const own = await signedIn(api, (await api.key({ level: "tenant", tenant_id: hooli })).secret);
    const { needs, rows, text } = await incidents(own, `/console/${hooli}`);
    assert.equal(needs, 3);
    assert.deepEqual(rows.map((row) => row.who), ["Ledger", "Analytics", "Edge gateway"]);
    assert.equal(rows[0]!.events, waiting.ledger);
    assert.ok(!/Acme|Globex|Fulfilment|stuck/i.test(text));
    assert.equal(needsOn((await own.get(`/console/${hooli}/events`)).text), 3);
    for (const [key, path] of [[w.p.key, w.p.id], [w.p.tenantKey, w.p.tenant]] as const) {
      const other = await incidents(await signedIn(api, key), `/console/${path}`);
      assert.deepEqual([other.needs, other.rows], [0, []]);
    }
  }),
);

Deno.test(
  "dashboard: whoever only reads is led to the endpoint and given no act",
  withApi(async (api) => {
    const { hooli } = await seedOutage(api.services);
    const key = await api.key({ level: "tenant", tenant_id: hooli, permissions: ["webhooks:read"] });
    const { text } = await incidents(await signedIn(api, key.secret), `/console/${hooli}`);
    assert.ok(!/\/enable|\/pause|\/resend|redrive/.test(text));
  }),
);

Deno.test(
  "dashboard: what a receiver said is for those who may read events, for it may repeat them",
  withApi(async (api) => {
    const { retail } = await seedOutage(api.services);
    for (
      const [permissions, shown] of [[["webhooks:read"], false], [
        ["webhooks:read", "events:read"],
        true,
      ]] as const
    ) {
      const key = await api.key({ level: "tenant", tenant_id: retail, permissions: [...permissions] });
      const { text } = await incidents(await signedIn(api, key.secret), `/console/${retail}`);
      assert.equal(text.includes("does not exist"), shown);
    }
  }),
);

Deno.test(
  "dashboard: events that were given up are an incident until they are sent again",
  withApi(async (api) => {
    const { endpoints: { healthy }, attempts } = await seed(api.services);
    const dead = { ...attempts.at(-1)!, status: "dead", attempt: 13 } as const;
    await storeAttempt(api.kv, healthy.id, dead);
    const erased = {
      ...dead,
      id: idAt(api.services.ids, "delivery", api.now + 1),
      event: api.services.ids.ulid() as EventKey,
    };
    await storeAttempt(api.kv, healthy.id, {
      ...erased,
      error: "event_unavailable",
    });
    const state = {
      attempt: 13,
      first: 1,
      succeeded: false,
      dead: true,
      ids: [dead.id],
    };
    await api.kv.set(attemptKeys.deliveryState(healthy.id, dead.event), {
      ...state,
      status: "dead",
    });
    const hour = {
      succeeded: 0,
      failed: 1,
      dead: 1,
      took: [],
      latency: [],
      given_up: { [healthy.id]: 2 },
    };
    await api.kv.set(consoleKeys.hour("all", hourOf(api.now), "dead"), hour);
    const visitor = await signedIn(api, (await api.key()).secret);
    const { needs, rows } = await incidents(visitor, "/console/platform");
    assert.equal(needs, 1);
    assert.match(rows[0]!.text, /Event lake.* Failed /);
    await api.kv.set(attemptKeys.deliveryState(healthy.id, dead.event), { ...state, status: "succeeded" });
    await api.kv.set(recoveryKeys.replays(healthy.id), true);
    await eventually("the page knows", async () => {
      return (await incidents(visitor, "/console/platform")).rows.length === 0;
    });
  }),
);

Deno.test(
  "dashboard: what is being delivered again needs nobody, and is on its way",
  withApi(async (api) => {
    const { analytics, globex, missedBefore } = await seedOutage(api.services);
    await api.kv.set(recoveryKeys.running(analytics.id, api.services.ids.next("recovery")), true);
    const of = (place: Place) => nowOf(api.services, place);
    const places = { kv: api.kv, key: (await api.key()).row };
    const hooli = await of(await placeOf(places, analytics.tenant_id!));
    assert.ok(!hooli.found.some((one) => one.row.id === analytics.id));
    assert.equal(hooli.waiting, 790 + missedBefore);
    assert.equal((await of(await placeOf(places, globex))).waiting, 0);
  }),
);

Deno.test(
  "dashboard: once nothing waits or was missed, there is no incident",
  withApi(async (api) => {
    await seed(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const { needs, rows } = await incidents(visitor, "/console/platform");
    assert.deepEqual([needs, rows], [0, []]);
  }),
);

Deno.test(
  "dashboard: stuck jobs are put back in line by one click",
  withApi(async (api) => {
    await seedOutage(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const { location } = await visitor.post("/console/dead-letters/redrive");
    assert.equal(location, "/console/system?done=redriven");
    assert.equal(await count(api, jobKeys.deadLetters()), 0);
  }),
);

Deno.test("dashboard: of an answer's body, the message for people is shown", () => {
  for (
    const [body, words] of [
      ['{"message":"no such table","error":"Internal"}', "no such table"],
      ['{"error":{"code":7,"message":"bad  token"}}', "bad token"],
      [
        "<html><head><title>502</title></head><body><h1>502 Bad Gateway</h1><hr>nginx</body></html>",
        "502 Bad Gateway nginx",
      ],
      ['{"error":"cut of', '{"error":"cut of'],
      ['["a"]', '["a"]'],
      ["", ""],
    ] as const
  ) assert.equal(wordsOf(body), words);
});

Deno.test(
  "console find: a tenant by name or slug, an endpoint by name or address; one hit is opened, others are listed",
  withApi(async (api) => {
    const { hooli, ledger, fulfilment } = await seedOutage(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const find = (words: string) => visitor.get(`/console/find?q=${encodeURIComponent(words)}`);
    for (
      const [words, page] of [
        ["ledg", `/console/endpoints/${ledger.id}`],
        ["API.acme-retail", `/console/endpoints/${fulfilment.id}`],
        [fulfilment.url, `/console/endpoints/${fulfilment.id}`],
        [ledger.id, `/console/endpoints/${ledger.id}`],
        [hooli, `/console/${hooli}`],
        ["globex corp", /^\/console\/ten_/],
      ] as const
    ) {
      const { location } = await find(words);
      if (typeof page === "string") assert.equal(location, page, words);
      else assert.match(location!, page, words);
    }
    const several = await find("hooli");
    assert.equal(several.status, 200);
    assert.deepEqual(
      ["Ledger", "Analytics", `/console/${hooli}`].map((part) => several.text.includes(part)),
      [
        true,
        true,
        true,
      ],
    );
    assert.match((await find("nobody")).text, /endpoint has this name/);
    const { p } = await world(api);
    for (const key of [p.key, p.tenantKey]) {
      const stranger = await signedIn(api, key);
      for (const words of ["hooli", "ledger", "globex"]) {
        assert.match((await stranger.get(`/console/find?q=${words}`)).text, /endpoint has this name/, words);
      }
    }
  }),
);

Deno.test(
  "console lists: endpoints over all tenants, each with its tenant's name",
  withApi(async (api) => {
    await seedOutage(api.services);
    const visitor = await signedIn(api, (await api.key()).secret);
    const shown = async (path: string) => {
      const { text } = await visitor.get(`/console/platform${path}`);
      return ["Ledger", "Fulfilment", "CRM", "Analytics"].filter((name) =>
        text.includes(`<b>${name}</b></a>`)
      );
    };
    assert.deepEqual(await shown("/endpoints"), ["Ledger", "Fulfilment", "CRM", "Analytics"]);
    assert.deepEqual(await shown("/endpoints?state=failing"), ["Ledger", "Fulfilment"]);
    assert.deepEqual(await shown("/endpoints?state=off"), ["CRM"]);
    assert.deepEqual(await shown("/endpoints?q=globex"), ["CRM"]);
  }),
);

Deno.test(
  "dashboard: a look that failed is made again by the next page",
  withApi(async (api) => {
    const backlog = await api.services.backlog.read(); // the same one for both
    const services = { ...api.services, backlog: { read: () => Promise.resolve(backlog) } };
    const place = await placeOf({ kv: api.kv, key: (await api.key()).row }, "platform");
    const away = { flush: () => Promise.reject(new Error("away")) };
    await assert.rejects(nowOf({ ...services, rejections: away }, place), /away/);
    assert.deepEqual((await nowOf(services, place)).incidents, []);
  }),
);

Deno.test(
  "dashboard: until the first count is done, the badge says so",
  withApi(async (api) => {
    const { lone, loneKey } = await world(api), visitor = await signedIn(api, loneKey);
    const { backlog } = api.services,
      counted = await backlog.read(),
      pass = Promise.withResolvers<typeof counted>();
    api.now += 60_000;
    backlog.read = () => pass.promise;
    assert.equal(needsOn((await visitor.get(`/console/${lone}/events`)).text), NaN);
    pass.resolve(counted);
    assert.equal(needsOn((await visitor.get(`/console/${lone}`)).text), 0);
  }),
);
