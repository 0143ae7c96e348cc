/** Charts: bars follow the viewer's clock, agree with their lists, and show what is unknown as a gap. */
import assert from "node:assert/strict";
import {
  GROUP_SIZE,
  listIntervalAttempts,
  type Position,
} from "../../../../actors/delivery/history/interval_attempts.ts";
import { BacklogSampler } from "../../../../actors/delivery/stats/charts/backlog_sampler.ts";
import { dayOf, emptySlot } from "../../../../actors/delivery/stats/charts/slots.ts";
import { NOTHING } from "../../../../actors/delivery/stats/backlog.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { consoleKeys } from "../../../../lib/store/rows/console.ts";
import { AttemptsChart, type Bar } from "../../../../routes/console/charts/figures.tsx";
import { edgesOf, RANGES } from "../../../../routes/console/charts/ranges.ts";
import { zoneNamed } from "../../../../routes/console/time/zone.ts";
import { type Api, URL_OK, withApi, world } from "../../api/support.ts";
import { signedIn, type Visitor } from "../support.ts";
import { barsOf, type Made, record } from "./support.ts";

async function shop(api: Api) {
  const w = await world(api);
  const create = async (tenant: string): Promise<{ id: EndpointId; tenant_id: string }> =>
    (await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key: w.platform,
      body: { url: URL_OK, events: ["*"] },
    })).body;
  return { ...w, a: await create(w.p.tenant), b: await create(w.p.tenant), other: await create(w.lone) };
}

const textsOf = async (visitor: Visitor, path: string, chart: string): Promise<string[]> =>
  barsOf((await visitor.get(path)).text, chart).map(({ text }) => text.split(": ")[1]!);

Deno.test("charts: days follow the viewer's clock across its changes", () => {
  for (
    const [zone, now, hours] of [
      ["Europe/Berlin", "2026-10-26T12:00Z", [24, 25, 24]],
      ["America/Santiago", "2026-09-07T12:00Z", [24, 23, 24]], // midnight is skipped
      ["Australia/Lord_Howe", "2026-10-05T01:00Z", [24, 23.5, 24]],
    ] as const
  ) {
    const edges = edgesOf(RANGES.month, Date.parse(now), zoneNamed(zone)!).slice(-4);
    assert.deepEqual(edges.slice(1).map((edge, i) => (edge - edges[i]!) / HOUR_MS), hours, zone);
  }
});

Deno.test("charts: in a half-hour zone the day begins with the totals beside it, and then follows local hours", () => {
  for (const now of ["2026-10-09T12:10Z", "2026-10-09T12:40Z"]) {
    const edges = edgesOf(RANGES.day, Date.parse(now), zoneNamed("Asia/Kolkata")!).slice(0, 3);
    assert.deepEqual(edges.map((edge) => new Date(edge).toISOString().slice(8, 16)), [
      "08T13:00",
      "08T13:30",
      "08T14:30",
    ]);
  }
});

Deno.test(
  "charts: every bar lists as many attempts as it counts, in any place, range and zone",
  withApi(async (api) => {
    const { platform, p, a, b, other } = await shop(api);
    api.now = Date.parse("2026-10-26T09:10:30Z");
    // Each is a millisecond before or at the edge of a bar in some zone.
    const edges = ["26T09:05", "25T18:15", "25T01:00", "12T22:00"].map((time) =>
      Date.parse(`2026-10-${time}Z`)
    );
    await record(
      api.services,
      edges.flatMap((at): Made[] => [
        { endpoint: a, partner: p.id, at: at - 1 },
        { endpoint: a, partner: p.id, at, kind: "dead" },
        { endpoint: other, at },
      ]),
    );
    await record(api.services, edges.map((at) => ({ endpoint: b, partner: p.id, at, kind: "failed" })));
    await api.call("POST", `/v1/webhooks/${a.id}/test`, { key: platform });
    const visitor = await signedIn(api, platform);
    for (
      const [place, zone, range, total] of [
        ["platform", "Europe/Berlin", "month", 12],
        ["platform", "Asia/Kathmandu", "month", 12],
        [p.id, "Europe/Berlin", "week", 6],
        [p.tenant, "Asia/Kathmandu", "month", 8],
        [p.tenant, "Asia/Kathmandu", "day", 4],
        [`endpoints/${a.id}`, "UTC", "hour", 1],
      ] as const
    ) {
      visitor.cookies.set("pm_zone", zone);
      let listed = 0;
      for (
        const { text, href } of barsOf(
          (await visitor.get(`/console/${place}?range=${range}`)).text,
          "attempts",
        )
      ) {
        const [, good = 0, bad = 0] = /: (\d+) delivered, (\d+) failed/.exec(text) ?? [];
        const list = href === undefined ? "" : (await visitor.get(href)).text;
        const rows = list.match(/deliveries\/dlv_/g)?.length ?? 0;
        assert.equal(rows, Number(good) + Number(bad), `${place}, ${text}`);
        assert.ok(list === "" || list.includes(`counts ${good} delivered and ${bad} failed`), text);
        listed += rows;
      }
      assert.equal(listed, total, `${place}, ${zone}, ${range}`);
    }
    for (
      const query of [
        "since=soon",
        "until=1970-01-01T00:10Z",
        "since=2026-10-01&until=2026-10-09",
        "since=2026-10-02&until=2026-10-01",
      ]
    ) {
      assert.equal((await visitor.get(`/console/platform/activity?${query}`)).status, 400, query);
    }
    for (const query of ["since=1970-01-01&until=1970-01-02", "until=9999-12-31T23:59Z"]) {
      assert.match((await visitor.get(`/console/platform/activity?${query}`)).text, /No attempts/, query);
    }
  }),
);

Deno.test(
  "charts: a finished day is summed once, again without a deleted endpoint, and earlier days are a gap",
  withApi(async (api) => {
    const { platform, p, a, b } = await shop(api), at = api.now + MINUTE_MS;
    for (const endpoint of [a, b]) await record(api.services, [{ endpoint, at, latencyMs: 60_000 }]);
    api.now += 2 * DAY_MS;
    const visitor = await signedIn(api, platform);
    const days = async (place: string, chart = "attempts") =>
      (await textsOf(visitor, `/console/${place}?range=month`, chart)).slice(-4, -1);
    const expected = ["no data", "2 delivered, 0 failed attempts", "0 delivered, 0 failed attempts"];
    assert.deepEqual([await days(p.tenant), await days("platform")], [expected, expected]);
    assert.match(
      (await days(p.tenant, "latency")).join("|"),
      /^no data\|median (5\d s|1 min), p95 1 min\|no data$/,
    );
    for await (const { key } of api.kv.list({ prefix: consoleKeys.hoursOf("all") })) await api.kv.delete(key);
    assert.deepEqual(await days("platform"), expected.with(2, "no data"), "only summed figures are left");
    await api.call("DELETE", `/v1/webhooks/${b.id}`, { key: platform });
    assert.equal((await days(p.tenant))[1], "1 delivered, 0 failed attempts");
  }),
);

Deno.test(
  "charts: figures that an instance writes after their day was summed are counted",
  withApi(async (api) => {
    const { platform, p, a } = await shop(api), at = api.now;
    await record(api.services, [{ endpoint: a, at }]);
    api.now = dayOf(at) + DAY_MS + HOUR_MS;
    const yesterday = async (): Promise<string | undefined> =>
      (await textsOf(await signedIn(api, platform), `/console/${p.tenant}?range=month`, "attempts")).at(-2);
    assert.equal(await yesterday(), "1 delivered, 0 failed attempts");
    await record(api.services, [{ endpoint: a, at }]); // it was cut off from the store
    api.now += HOUR_MS;
    assert.equal(await yesterday(), "2 delivered, 0 failed attempts");
  }),
);

Deno.test("charts: in a low bar the failed attempts do not cover the delivered ones", () => {
  const bars = [[5, 1], [20_000, 0]].map(([succeeded, failed], i): Bar => (
    { ...emptySlot(i * DAY_MS), until: (i + 1) * DAY_MS, succeeded: succeeded!, failed: failed!, known: true }
  ));
  const html = String(AttemptsChart({ range: RANGES.month, bars, list: "/" }));
  const box = (kind: string): number[] =>
    new RegExp(`class="bars ${kind}" x="[^"]+" y="([^"]+)" width="[^"]+" height="([^"]+)"`).exec(html)!.slice(
      1,
    )
      .map(Number);
  const [top, height] = box("warn");
  assert.equal(top! + height!, box("ok")[0]);
});

Deno.test(
  "charts: two instances take one backlog sample a minute, and none while idle",
  withApi(async (api) => {
    const { platform, p, q, a, b, other } = await shop(api);
    let waiting: [EndpointId, number][] = [], passes = 0, active = false, winner = 0;
    const readBy = (instance: number) => () => {
      passes++;
      winner = instance;
      return Promise.resolve({
        endpoints: new Map(waiting.map(([id, waiting]) => [id, { ...NOTHING, waiting }])),
      });
    };
    const samplers = [0, 1].map((i) =>
      new BacklogSampler({ ...api.services, backlog: { read: readBy(i) }, isActive: () => active })
    );
    for (
      const minute of [
        [false, []],
        [true, [[a.id, 5], [b.id, 2], [other.id, 100]]],
        [false, [[a.id, 3]]],
        [false, []],
        [false, []],
      ] as [boolean, typeof waiting][]
    ) {
      [active, waiting] = minute;
      // Either may win the claim. The winner goes on alone: the other learns of the empty backlog a minute later.
      await Promise.all((active ? samplers : [samplers[winner]]).map((sampler) => sampler.sample()));
      api.now += MINUTE_MS;
    }
    assert.equal(passes, 3);
    const visitor = await signedIn(api, platform);
    for (
      const [place, first, second] of [["platform", 107, 3], [p.id, 7, 3], [p.tenant, 7, 3], [
        `endpoints/${b.id}`,
        2,
        0,
      ]]
    ) {
      assert.deepEqual(
        (await textsOf(visitor, `/console/${place}?range=hour`, "backlog")).slice(-6, -1),
        [
          "no data",
          `${first} pending or retrying`,
          `${second} pending or retrying`,
          "0 pending or retrying",
          "no data",
        ],
      );
    }
    assert.equal(
      (await textsOf(visitor, "/console/platform?range=week", "backlog")).at(-1),
      "107 pending or retrying",
    );
    assert.match((await visitor.get(`/console/${q.id}`)).text, /None in any sample/);
  }),
);

Deno.test(
  "charts: the pages of an interval have each attempt once, over several groups of endpoints",
  withApi(async (api) => {
    const endpoints = Array.from({ length: 230 }, () => api.services.ids.next("endpoint")).sort();
    const busy = [0, 0, 0, 7, 7, 199, 200, 229, 229];
    await record(
      api.services,
      busy.map((n, i) => ({ endpoint: { id: endpoints[n]!, tenant_id: null }, at: api.now + i })),
    );
    const times: number[] = [], request = { endpoints, since: api.now, until: api.now + MINUTE_MS, limit: 4 };
    let position: Position | null = null;
    do {
      const page = await listIntervalAttempts(api.services, { ...request, position });
      times.push(...page.attempts.map(({ row }) => row.created_at - api.now));
      position = page.next;
    } while (position !== null && times.length < 20);
    assert.deepEqual(times, [5, 4, 3, 2, 1, 0, 8, 7, 6]);
  }),
);

Deno.test(
  "charts: the first page of an interval passes over endpoints without attempts",
  withApi(async (api) => {
    const endpoints = Array.from({ length: 10 * GROUP_SIZE + 1 }, () => api.services.ids.next("endpoint"))
      .sort();
    await record(api.services, [{ endpoint: { id: endpoints.at(-1)!, tenant_id: null }, at: api.now }]);
    const request = { endpoints, since: api.now, until: api.now + MINUTE_MS, position: null, limit: 4 };
    const { attempts, next } = await listIntervalAttempts(api.services, request);
    assert.deepEqual([attempts.length, next], [1, null]);
  }),
);
