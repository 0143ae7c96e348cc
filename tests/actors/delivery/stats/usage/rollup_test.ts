/** The rollup adds each journal row once, and the API and the dashboard show its rows. */
import assert from "node:assert/strict";
import { dayOf } from "../../../../../actors/delivery/stats/charts/slots.ts";
import { readVolume } from "../../../../../actors/delivery/stats/usage/read.ts";
import { MAX_PAUSE_MS, rollUp } from "../../../../../actors/delivery/stats/usage/rollup.ts";
import { readTopTenants } from "../../../../../actors/delivery/stats/usage/top_tenants.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../../lib/limits.ts";
import { type Api, withApi, world } from "../../../../routes/api/support.ts";
import { incidentsOn } from "../../../../routes/console/incidents.ts";
import { signedIn } from "../../../../routes/console/support.ts";
import { journal } from "./support.ts";

const roll = (api: Api, commits = Infinity) => rollUp(api.services, () => commits-- <= 0);
const noon = (api: Api): number => api.now = dayOf(api.now) + DAY_MS + 12 * HOUR_MS;
const dayText = (at: number): string => new Date(at).toISOString().slice(0, 10);
const tenantsOf = (api: Api, length: number) => Array.from({ length }, () => api.services.ids.next("tenant"));

Deno.test(
  "rollup: rivals and interruptions count nothing twice, and many tenants make it pause",
  withApi(async (api) => {
    const at = noon(api), tenants = tenantsOf(api, 150);
    const append = () => journal(api.services, tenants.map((id, i) => [id, null, "a", at, i + 1, 1, 1]));
    await append();
    await roll(api, 2);
    await append();
    for (let i = 0; i < 3; i++) {
      api.now += MINUTE_MS;
      await Promise.all([roll(api), roll(api)]);
    }
    for (const [i, id] of tenants.entries()) {
      assert.equal((await readVolume(api.kv, id, at, api.now)).events, 2 * (i + 1));
    }
    assert.equal((await readVolume(api.kv, "platform", at, api.now)).events, 150 * 151);
    await append();
    assert.deepEqual([await roll(api), await roll(api)], [null, 151 * 150]);
  }),
);

Deno.test(
  "rollup: a day with many long types and large counts fits its row",
  withApi(async (api) => {
    const day = dayOf(noon(api)), entries = [];
    for (let i = 0; i < 70 * 24; i++) {
      entries.push([
        null,
        null,
        String(i % 70).padEnd(256, "x"),
        day + Math.floor(i / 70) * HOUR_MS,
        5e5,
        5e5,
        5e5,
      ]);
    }
    while (entries.length > 0) await journal(api.services, entries.splice(0, 150));
    await roll(api);
    const { events, types } = await readVolume(api.kv, "platform", day, api.now);
    assert.deepEqual([events, types.length, types.at(-1).type, types.at(-1).events], [
      70 * 24 * 5e5,
      61,
      null,
      10 * 24 * 5e5,
    ]);
  }),
);

Deno.test(
  "top tenants: the ranking is exact, or says that it is not",
  withApi(async (api) => {
    const now = noon(api), from = now - HOUR_MS, [steady, large, ...others] = tenantsOf(api, 202);
    const top = async () => {
      api.now += MAX_PAUSE_MS;
      await roll(api);
      const { tenants: [{ tenant, events }], isExact } = await readTopTenants(api.kv, "platform", {
        from,
        now,
        count: 1,
      });
      return [tenant, events, isExact];
    };
    // The tenant with the most events is in neither hour's list.
    await journal(api.services, [
      ...others.map((id, i) => [id, null, "a", i % 2 ? from : now, 10, 0, 0]),
      ...[from, now].map((at) => [steady, null, "a", at, 9, 0, 0]),
    ]);
    assert.deepEqual((await top()).slice(1), [10, false]);
    await journal(api.services, [[large, null, "a", from - MINUTE_MS, 500, 0, 0], [
      large,
      null,
      "a",
      from,
      1,
      0,
      0,
    ], [large, null, "a", now, 30, 0, 0]]);
    assert.deepEqual(await top(), [large, 31, true]);
  }),
);

Deno.test(
  "usage: pages and dashboards stay within their scope and range, and mark what was not counted",
  withApi(async (api) => {
    const { platform, p: a, q: b } = await world(api), second = await api.tenant(a.key, "second");
    api.now += 5 * DAY_MS;
    const now = noon(api), owners = [[a.tenant, a.id], [second, a.id], [b.tenant, b.id]];
    await journal(
      api.services,
      owners.flatMap((owner, i) =>
        [0, 1, 2].map((age) => [...owner, "order.paid", now - age * DAY_MS, i + 1, 4, 3])
      ),
      now - DAY_MS,
    );
    await roll(api);
    async function list(key, query = "") {
      const rows = [];
      for (let cursor = ""; cursor !== null;) {
        const { body } = await api.call("GET", `/v1/usage?limit=1${query}${cursor && `&cursor=${cursor}`}`, {
          key,
        });
        rows.push(...body.data);
        cursor = body.next_cursor;
      }
      return rows;
    }
    const events = async (...args) => (await list(...args)).map((row) => row.events).sort().join("");
    assert.equal(await events(platform), "111222333");
    assert.equal(await events(a.key, `&since=${dayText(now)}&until=${dayText(now)}`), "12");
    assert.equal(await events(a.key), "111222");
    assert.equal(await events(platform, `&partner_id=${b.id}`), "333");
    for (const [key, expected] of [[platform, "123"], [a.key, "12"], [a.tenantKey, "1"]]) {
      assert.equal(await events(key, `&since=${dayText(now - DAY_MS)}&until=${dayText(now)}`), expected);
    }
    assert.deepEqual(
      (await list(a.tenantKey)).map(({ day, complete }) => [day, complete]),
      [0, 1, 2].map((age) => [dayText(now - age * DAY_MS), age === 1]),
    );
    const get = (query) => api.call("GET", `/v1/usage?${query}`, { key: a.key });
    assert.match((await get("")).body.warnings[0].message, /unknown, not zero/);
    assert.equal((await get(`since=${dayText(now)}`)).body.warnings, undefined);
    assert.equal((await get(`tenant_id=${b.tenant}`)).status, 404);
    for (
      const [query, error] of [
        ["since=2026-02-30", /does not exist/],
        ["until=2026-02-01T10:00:00Z", /counted by UTC day/],
        ["since=2999-01-01", /in the future/],
        ["since=2020-01-01", /kept for 400 days/],
        ["until=2020-01-01", /kept for 400 days/],
        [`since=${dayText(now)}&until=${dayText(now - DAY_MS)}`, /must be later/],
      ]
    ) {
      const { status, text } = await get(query);
      assert.equal(status, 400, query);
      assert.match(text, error);
    }

    await journal(api.services, [[null, null, "order.paid", now - 3 * DAY_MS, 0, 0, 50]], now);
    api.now += MINUTE_MS;
    await roll(api);
    const dashboard = async (key, path) => await incidentsOn(await signedIn(api, key), `/console/${path}`);
    const ofPartner = await dashboard(a.key, `${a.id}?range=hour`);
    assert.deepEqual([ofPartner.figures.accepted, ofPartner.figures.delivered], [
      "3 Accepted",
      "75 % of 8 deliveries",
    ]);
    assert.match(
      ofPartner.text,
      new RegExp(`id="top-tenants".*${second}.*${a.tenant}.*id="top-types".*order\\.paid`, "s"),
    );
    assert.ok(!ofPartner.text.includes(b.tenant));
    assert.match(
      (await dashboard(platform, "platform?range=month")).figures.accepted,
      /^18 Accepted · since /,
    );
    assert.equal((await dashboard(a.tenantKey, `${a.tenant}?range=day`)).figures.accepted, "1 Accepted");
    assert.match((await dashboard(platform, "platform?range=week")).figures.delivered, /^75 % of 36 /);
    const limited = await dashboard((await api.key({ permissions: ["webhooks:read"] })).secret, "platform");
    assert.deepEqual([limited.figures.accepted, limited.text.includes("top-tenants")], [undefined, false]);
  }),
);
