/** The API, the console and doctor say why a throttled endpoint waits, and take a rate with a fraction. */
import assert from "node:assert/strict";
import { withThrottle } from "../../../../../actors/delivery/endpoints/throttle.ts";
import { checkBacklog } from "../../../../../actors/doctor/backlog.ts";
import type { EventKey, JobId } from "../../../../../lib/ids.ts";
import { MINUTE_MS } from "../../../../../lib/limits.ts";
import { parseRate, rateWords } from "../../../../../lib/text/rate_words.ts";
import { endpointKeys, type EndpointRow } from "../../../../../lib/store/rows/endpoints.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { START, URL_OK, withApi, world as apiWorld } from "../../../../routes/api/support.ts";
import { incidentsOn } from "../../../../routes/console/incidents.ts";
import { signedIn, Visitor } from "../../../../routes/console/support.ts";
import { response } from "../../../../support/network.ts";
import { events } from "../../../../support/rows.ts";
import { world } from "../../../../support/world.ts";
import { loadEvent } from "../../../../../lib/store/events/event_store.ts";

Deno.test(
  "throttled: the endpoint, a test and the console say until when, and a resend ends it",
  withApi(async (api) => {
    const { loneKey: key, lone } = await apiWorld(api), body = { url: URL_OK, events: ["*"] };
    const { id } = (await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body })).body;
    const row = (await api.kv.get<EndpointRow>(endpointKeys.endpoint(id))).value!;
    const asked = { row, since: START, until: START + 5 * MINUTE_MS, cause: null };
    await api.kv.set(endpointKeys.endpoint(id), withThrottle(row, asked));
    const read = async () => (await api.call("GET", `/v1/webhooks/${id}`, { key })).body;
    const shown = await read(), until = "2026-10-09T12:05:00.000Z";
    assert.deepEqual([shown.throttled_until, shown.backlog.throttled_until, shown.paused_at], [
      until,
      until,
      null,
    ]);
    const { body: test } = await api.call("POST", `/v1/webhooks/${id}/test`, { key });
    assert.deepEqual([test.status, test.throttled_until], ["succeeded", until]);

    const visitor = await signedIn(api, key), base = `/console/endpoints/${id}`;
    assert.match(
      (await visitor.get(base)).text,
      /data-cause="throttled".*until 12:05 UTC/s,
    );
    assert.match(
      (await visitor.get(`${base}/test?event=${test.event_id}`)).text,
      /Events wait until 12:05 UTC/,
    );
    const sent = await visitor.post(`${base}/resend`, { once: api.services.ids.ulid() });
    assert.equal(sent.status, 303);
    assert.equal((await read()).throttled_until, null);

    const edit = (max_per_second: string) =>
      visitor.post(`${base}/settings/delivery`, {
        url: URL_OK,
        all: "1",
        max_per_second,
        once: api.services.ids.ulid(),
      });
    await edit("0,5");
    assert.match((await edit("1,000")).text, /must be a number such as 1000 or 0\.5/);
    assert.equal((await read()).max_per_second, 0.5);
    assert.match((await visitor.get(`${base}/settings/delivery`)).text, /value="0\.5"/);
  }),
);

Deno.test(
  "throttled, rate limited: the first page and the portal's banner name the cause",
  withApi(async (api) => {
    const { loneKey: key, lone } = await apiWorld(api), { ids } = api.services;
    for (const [description, max_per_second] of [["Busy", null], ["Slow", 0.01]] as const) {
      const body = { url: URL_OK, events: ["*"], description, max_per_second };
      const { id } = (await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body })).body;
      const items = [1, 2].map(() => ({ event: ids.ulid() as EventKey, attempt: 1, first: 1 }));
      const until = START + 30 * MINUTE_MS;
      await api.kv.set(jobKeys.job(0, until, ids.ulid() as JobId), {
        v: 1,
        kind: "deliver",
        endpoint: id,
        items,
      });
      if (max_per_second !== null) continue;
      const row = (await api.kv.get<EndpointRow>(endpointKeys.endpoint(id))).value!;
      await api.kv.set(
        endpointKeys.endpoint(id),
        withThrottle(row, { row, since: START, until, cause: null }),
      );
    }
    api.now += 10 * MINUTE_MS;
    const { rows } = await incidentsOn(await signedIn(api, key), `/console/${lone}`);
    const said = (title: string) => rows.find((row) => row.who === title)!.text;
    assert.match(said("Busy"), /Degraded.*Retry-After, until 12:30 UTC/);
    assert.match(said("Slow"), /Limited to 36 an hour No attempts are used up/);

    const link = await api.call("POST", `/v1/tenants/${lone}/portal-links`, { key, body: { mode: "read" } });
    const customer = new Visitor(api);
    await customer.enter(link.body.url);
    const { text } = await customer.get(`/console/${lone}/endpoints`);
    const banners = text.match(/data-incident="degraded".*?<\/section>/gs)!;
    assert.match(banners.find((one) => one.includes("Busy"))!, /2 undelivered/);
  }),
);

Deno.test("throttled: the trace and doctor name the receiver's request as the cause", () =>
  world(async (w) => {
    const tenant = await w.tenant(),
      until = w.now() + 30 * MINUTE_MS;
    await w.endpoint(tenant, URL_OK);
    w.net.at(URL_OK, response(429, "1800"));
    for (let i = 0; i < 2; i++) await w.done(w.append(tenant));
    await w.jump(11 * MINUTE_MS);
    const event = await loadEvent(w.store, (await events(w.store)).at(-1)!.key);
    const [trace] = await w.first.system.deliveries.trace(event!, () => true);
    assert.deepEqual([trace!.state, trace!.next?.at, trace!.throttledUntil], ["queued", until, until]);
    const [waiting] = await checkBacklog(w.store, await w.done(w.first.system.backlog.read()));
    assert.match(JSON.stringify(waiting), /whose receiver asked to wait until 00:30 UTC: 2.*uses no attempt/);
  }));

Deno.test("a rate reads in the unit that suits it, and is typed with a point or a comma", () => {
  assert.deepEqual([1_000, 2.5, 0.5, 0.083, 1 / 60, 0.001].map(rateWords), [
    "1,000 a second",
    "2.5 a second",
    "30 a minute",
    "about 5 a minute",
    "1 a minute",
    "3.6 an hour",
  ]);
  assert.deepEqual(["0.5", " 0,083 ", ".5", "20"].map(parseRate), [0.5, 0.083, 0.5, 20]);
  for (const text of ["", "1,000", "0x10", "1/2", "-1", "1.2.3"]) assert.equal(parseRate(text), null, text);
});
