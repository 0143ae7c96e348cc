/** The pages of failed attempts, and the export of an endpoint's attempts. */
import assert from "node:assert/strict";
import { listIntervalAttempts, MAX_SKIPPED } from "../../../../actors/delivery/history/interval_attempts.ts";
import { hourOf } from "../../../../actors/delivery/stats/stats.ts";
import { consoleKeys } from "../../../../lib/store/rows/console.ts";
import { inPortal } from "../backlog/support.ts";
import { signedIn } from "../support.ts";
import { look } from "./support.ts";

async function attemptsAt(p, path) {
  const { html } = await look(p, path), ids = html.match(/(?<=deliveries\/)dlv_\w+/g) ?? [];
  const next = /href="([^"]*cursor=whk_[^"]*)"/.exec(html)?.[1].replaceAll("&amp;", "&");
  return next === undefined ? ids : [...ids, ...await attemptsAt(p, next)];
}

Deno.test(
  "failed attempts: each is listed once, also after its retry has succeeded",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: [10] });
    await p.send(2, 500);
    await p.send(3, 200);
    await p.w.advance(60_000);
    assert.deepEqual((await look(p, "?status=undelivered")).rows, []);
    assert.equal((await attemptsAt(p, "/attempts")).length, 2);
    const between = new Date(p.w.now()).toISOString();
    await p.send(30, 500);
    await p.w.advance(120_000);
    const failed = (await p.call("GET", `${p.base}/deliveries?limit=100`)).data.filter(({ status }) =>
      status !== "succeeded"
    ).map(({ id }) => id);
    assert.equal(failed.length, 62);
    const tenants = `/console/${p.tenant.id}/attempts`;
    for (const path of ["/attempts?", "/deliveries?status=failed&", `${tenants}?`]) {
      assert.deepEqual(await attemptsAt(p, path), failed, path);
      assert.deepEqual(await attemptsAt(p, `${path}after=${between}`), failed.slice(0, -2), path);
      assert.deepEqual(await attemptsAt(p, `${path}before=${between}`), failed.slice(-2), path);
    }
    await p.call("PATCH", p.base, { paused: true });
    await p.send(1, 500); // the platform lists endpoints with undelivered events
    const operator = {
      ...p,
      visitor: await signedIn(p.api, (await p.api.key({ permissions: ["webhooks:read"] })).secret),
    };
    assert.deepEqual(await attemptsAt(operator, "/console/platform/attempts"), failed);
    const hour = { succeeded: 5, failed: 62, dead: 0, took: [], latency: [] };
    await p.w.store.atomic().set(consoleKeys.hour(p.id, hourOf(p.w.now()), "test"), hour).commit();
    assert.match((await look(p, tenants)).html, new RegExp(`id="charts".*/${p.tenant.id}/activity\\?`, "s"));
    for (const query of ["after=soon", "before=2020-01-01&after=2021-01-01"]) {
      assert.match(
        (await look(p, `/attempts?${query}`)).html,
        new RegExp(`role="alert".*href="#${query.split("=")[0]}"`),
      );
    }
  }),
);

Deno.test(
  "failed attempts: a failure is found behind any number of successes",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { catch_up: false });
    await p.send(1, 500);
    for (let sent = 0; sent < MAX_SKIPPED; sent += 100) await p.send(100, 200);
    const { kv } = p.api.services;
    const request = {
      endpoints: [p.id],
      since: 0,
      until: p.w.now(),
      position: null,
      limit: 10,
      failedOnly: true,
    };
    const { attempts, isPartial } = await listIntervalAttempts({ kv }, request);
    assert.deepEqual([attempts.length, isPartial], [1, false]);
  }),
);

Deno.test(
  "endpoint deliveries: the export's links name a filter that they leave out",
  inPortal(async (p) => {
    await p.send(2, 200);
    const menu = async (query) => (await look(p, query)).text("export"), [{ id }] = (await look(p)).rows;
    for (const status of ["undelivered", "pending", "cancelled"]) {
      assert.match(await menu(`?status=${status}`), /of any status/);
    }
    assert.match(await menu("?q=nothing"), /without the search/);
    for (const query of ["", "?status=delivered", `?q=${id}`]) {
      assert.doesNotMatch(await menu(query), /any status|without/);
    }
  }),
);
