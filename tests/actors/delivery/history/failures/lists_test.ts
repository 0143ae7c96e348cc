/** Lists of failed attempts and undelivered events are complete, and their cost does not grow with the successes. */
import assert from "node:assert/strict";
import { retain } from "../../../../../actors/delivery/retention/retain.ts";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { svixIdOf } from "../../../../../lib/svix/ids.ts";
import { makeOutbox } from "../../../../../mod.ts";
import { siteOf } from "../../../accounts/deletion/support.ts";
import { refused } from "../../../../routes/api/support.ts";
import { world } from "../../../../support/world.ts";
import {
  allOf,
  checkEventFilters,
  checkIndex,
  indexKeys,
  pickyEndpoint,
  refusedEvents,
  rowsReadBy,
  URL,
} from "./support.ts";

Deno.test("failures: no list reads more rows after 300 further successes, which add nothing to the index", () =>
  world(async (w) => {
    const site = await siteOf(w), { tenant, id } = await pickyEndpoint(w);
    await w.done(w.append(tenant, refusedEvents(9, 0, 1)));
    await w.advance(3 * MINUTE_MS);
    await w.done(w.append(tenant, refusedEvents(9, 0)));
    const app = `/api/v1/app/${svixIdOf("app", tenant.id)}`,
      ep = svixIdOf("ep", id);
    const lists: [path: string, items: number][] = [
      [`/v1/webhooks/${id}/deliveries?status=failed`, 4],
      [`/v1/webhooks/${id}/deliveries?status=dead`, 1],
      [`/v1/export/failed-attempts?format=jsonl`, 5],
      [`/v1/export/failed-attempts?format=jsonl&tenant_id=${tenant.id}`, 5],
      [`/v1/events?tenant_id=${tenant.id}&delivery_status=undelivered`, 2],
      [`/v1/events?delivery_status=failed&type=order.paid`, 1],
      [`${app}/attempt/endpoint/${ep}?status=2`, 5],
      [`${app}/attempt/endpoint/${ep}?status_code_class=500`, 5],
      [`${app}/endpoint/${ep}/msg?status=1`, 0],
      [`${app}/endpoint/${ep}/msg?status=2`, 1],
      [`${app}/endpoint/${ep}/msg?status=2&event_types=other.type`, 0],
      [`${app}/endpoint/${ep}/msg?status=3`, 1],
    ];
    async function costs(): Promise<Record<string, number>> {
      const rows: Record<string, number> = {};
      for (const [path, items] of lists) {
        const { body, text } = await site.ask("GET", path); // this also fills the caches
        assert.equal(
          body?.data?.length ?? text.match(/"webhook_url"/g)?.length,
          items,
          `${path}: ${text}`,
        );
        rows[path] = await rowsReadBy(w, () => site.ask("GET", path));
      }
      return rows;
    }
    const before = await costs(), index = await indexKeys(w);
    for (let i = 0; i < 30; i++) {
      await w.advance(200);
      await w.done(w.append(tenant, 10));
    }
    await w.advance(SECOND_MS);
    assert.deepEqual([await costs(), await indexKeys(w)], [before, index]);
    assert.ok(
      Object.values(before).every((rows) => rows > 0 && rows < 50),
      JSON.stringify(before),
    );
  }));

Deno.test("failures: an export reads nothing of the endpoints that never failed", () =>
  world(async (w) => {
    const site = await siteOf(w), { tenant } = await pickyEndpoint(w);
    await w.done(w.append(tenant, refusedEvents(1)));
    const read = () => site.ask("GET", "/v1/export/failed-attempts");
    assert.match((await read()).text, /status_5xx/);
    const before = await rowsReadBy(w, read);
    for (let i = 0; i < 5; i++) await w.endpoint(tenant, `${URL}/${i}`);
    assert.equal(await rowsReadBy(w, read), before);
  }));

Deno.test("T1: the filters agree with the unfiltered list through retries, replays, pauses and cancellations", () =>
  world(async (w) => {
    const site = await siteOf(w),
      { partner, tenant, id } = await pickyEndpoint(w),
      seen = new Set<string>();
    const call = (method: string, path: string, body?: unknown) =>
      w.done(site.ok(method, `/v1/webhooks/${id}${path}`, body));
    async function check(): Promise<void> {
      await w.advance(SECOND_MS);
      await checkIndex(w);
      for (
        const scope of ["", `&partner_id=${partner}`, `&tenant_id=${tenant.id}`]
      ) {
        for (const status of await checkEventFilters(site, scope)) {
          seen.add(status);
        }
      }
    }
    const events = await w.done(
      w.append(tenant, refusedEvents(0, 3, 9, 1, 9, 2, 0, 9, 9, 9)),
    );
    await check();
    await w.advance(3 * MINUTE_MS);
    await call("PATCH", "", { paused: true });
    await call("POST", "/replay", {
      event_ids: events.slice(0, 3).map(({ id }) => id),
    });
    await w.done(w.append(tenant, refusedEvents(0, 9)));
    await check();
    await call("PATCH", "", { paused: false });
    await w.advance(10 * SECOND_MS);
    await call("POST", "/cancellations", {});
    await w.advance(SECOND_MS);
    await w.done(w.append(tenant, refusedEvents(9)));
    w.net.at(URL, 500);
    await call("POST", "/test");
    await check();
    await call("PATCH", "", { enabled: false });
    await w.done(w.append(tenant));
    await check();
    seen.delete("none");
    assert.deepEqual([...seen].sort(), [
      "cancelled",
      "failed",
      "missed",
      "retrying",
      "succeeded",
      "waiting",
    ]);

    await w.advance(3 * MINUTE_MS);
    await w.jump(60 * DAY_MS);
    await w.done(retain(w.first.system));
    assert.deepEqual(await indexKeys(w), [], "retention deletes every entry");
    // A block of first attempts that has a replayed event leaves one pass after that event's state.
    await w.jump(DAY_MS);
    await w.done(retain(w.first.system));
  }));

Deno.test("failures: an event that no fan-out has seen yet is waiting, and the filter narrows a search", () =>
  world(async (w) => {
    const site = await siteOf(w),
      { tenant } = await pickyEndpoint(w),
      other = await w.tenant();
    await site.ok("PUT", "/v1/event-types/order.paid", {});
    const [failing] = await w.done(
      w.append(tenant, refusedEvents(9, 0), "order-1"),
    );
    const outbox = makeOutbox(w.store),
      operation = w.store.atomic(),
      event = { type: "order.paid", owner: "o", data: {} };
    const waiting = await outbox.append(operation, {
      ...event,
      tenant: tenant.id,
    });
    await outbox.append(operation, { ...event, tenant: other.id });
    await outbox.commit(operation);
    const ids = async (query: string) =>
      (await allOf(site, `/v1/events?tenant_id=${tenant.id}&${query}`)).map((
        { id },
      ) => id);
    assert.deepEqual(await ids("delivery_status=waiting"), [waiting.id]);
    const ofTenant = `/v1/tenants/${tenant.id}/events?delivery_status=waiting`;
    assert.deepEqual((await allOf(site, ofTenant)).map(({ id }) => id), [waiting.id]);
    refused(await site.ask("GET", `${ofTenant}&event_id=1`), 400, "invalid_request", ["event_id"]);
    assert.deepEqual(await ids("delivery_status=undelivered&q=order-1"), [
      failing!.id,
    ]);
    refused(
      await site.ask("GET", "/v1/events?delivery_status=dead"),
      400,
      "invalid_request",
      [
        "delivery_status",
      ],
    );
  }));

Deno.test("S1: a failure at the platform's endpoint is not among a tenant's undelivered events", () =>
  world(async (w) => {
    const site = await siteOf(w), { tenant } = await pickyEndpoint(w);
    await w.endpoint(null, `${URL}/platform`);
    w.net.at(`${URL}/platform`, 500);
    await w.done(w.append(tenant));
    await w.advance(SECOND_MS);
    const { secret } = await site.key({
      level: "tenant",
      tenant_id: tenant.id,
    });
    assert.deepEqual(await checkEventFilters(site, "", secret), ["succeeded"]);
    assert.deepEqual(await checkEventFilters(site, `&tenant_id=${tenant.id}`), [
      "retrying",
    ]);
  }));
