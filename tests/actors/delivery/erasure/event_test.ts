/** Erasing the payload of one event. */
import assert from "node:assert/strict";
import { SECOND_PASS_AFTER_MS } from "../../../../actors/delivery/erasure/erasures.ts";
import { dump, mentioning } from "../../accounts/deletion/support.ts";
import { type Json, refused } from "../../../routes/api/support.ts";
import { attempts } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { sceneOf } from "./support.ts";
import { commitAll, jobOf, QUEUE_FAMILIES, unsentItems } from "../scheduling/queues/support.ts";
import { meterRows } from "../../../support/row_meter.ts";
import type { EventKey } from "../../../../lib/ids.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";

const responseWith = (text: string) => ({
  kind: "response" as const,
  status: 500,
  retryAfter: null,
  body: new TextEncoder().encode(text),
  headers: { "x-request-id": "r-1" },
});

Deno.test("an erased payload leaves the store, the search and its responses, and a duplicate does not restore it", () =>
  world(async (w) => {
    const { site, base, send, failing, erase, outcomes } = await sceneOf(w);
    const echo = await failing("echo"), coded = await failing("coded"), paused = await failing("paused");
    w.net.at(echo.url, () => responseWith("got PRIVATE"));
    const code = "export default (event) => ({ body: event.data })";
    await site.ok("PUT", `/v1/webhooks/${coded.id}/transformation`, { code });
    await site.ok("PATCH", `/v1/webhooks/${paused.id}`, { paused: true });
    const data = "PRIVATE".repeat(10_000), event_id = "order 1/ü";
    const id = await send("ada", data, { event_id }, { "idempotency-key": "once" });
    const other = await send("ada", "public");
    await w.advance(1_000);
    const found = async () => (await w.done(site.ok("GET", "/v1/events?q=PRIVATE"))).data.length;
    assert.equal(await found(), 1);

    for (const name of [event_id, id]) await erase(name);
    assert.equal(await send("ada", data, { event_id }), id);
    assert.deepEqual([mentioning(await dump(w), ["PRIVATE"]), await found()], [[], 0]);
    assert.deepEqual((await site.ok("GET", `${base}/events`)).data.map((one: Json) => one.erased), [
      false,
      true,
    ]);
    const [first] = await attempts(w, echo.id);
    assert.equal((await site.ok("GET", `/v1/webhooks/${echo.id}/deliveries/${first!.id}`)).response, null);
    assert.equal(first!.exchange!.request_ids, undefined);
    assert.deepEqual(await outcomes(echo.id, id), [500, "event_unavailable"]);
    assert.deepEqual(await outcomes(paused.id, id), ["event_unavailable"]);
    assert.deepEqual(await outcomes(echo.id, other), [500]);
    const audit = await site.ok("GET", "/v1/audit-events?action=event.payload_erased");
    assert.equal(audit.data.length, 1);
  }));

Deno.test("an erased event shows no response that it shared, and the other event keeps it", () =>
  world(async (w) => {
    const { site, send, failing, erase } = await sceneOf(w), { id, url } = await failing("a");
    w.net.at(url, () => responseWith("down"));
    await send("ada", 1);
    await erase(await send("bob", 2));
    const shown = (await attempts(w, id)).slice(0, 2).map((row) =>
      site.ok("GET", `/v1/webhooks/${id}/deliveries/${row.id}`)
    );
    assert.deepEqual((await Promise.all(shown)).map(({ response }) => response?.body), ["down", undefined]);
  }));

Deno.test("a later failure stores its response again, after the event that held it was erased", () =>
  world(async (w) => {
    const { site, send, failing, erase } = await sceneOf(w), { id, url } = await failing("a");
    w.net.at(url, () => responseWith("down"));
    const bodies = async () => {
      const shown = (await attempts(w, id)).filter(({ http_status }) => http_status === 500)
        .map((row) => site.ok("GET", `/v1/webhooks/${id}/deliveries/${row.id}`));
      return (await Promise.all(shown)).map(({ response }) => response?.body);
    };
    const first = await send("ada", 1);
    await erase(first);
    const second = await send("bob", 2);
    assert.deepEqual(await bodies(), [undefined, "down"]);
    await erase(first);
    assert.deepEqual(await bodies(), [undefined, "down"], "a repeat leaves it");
    await erase(second);
    assert.equal((await site.services.exchanges.latest(id))!.answer, null);

    await send("eve", 3);
    assert.deepEqual(await bodies(), [undefined, undefined, "down"]);
  }));

Deno.test("a response that was erased by itself is not stored again", () =>
  world(async (w) => {
    const { site, send, failing, erase } = await sceneOf(w), { id, url } = await failing("a");
    w.net.at(url, () => responseWith("down"));
    const first = await send("ada", 1);
    await send("bob", 2);
    const second = (await attempts(w, id))[1]!, { exchanges } = site.services;
    await erase(first);
    await w.done(exchanges.erase(id, second, url));
    await erase(first);
    await send("eve", 3);
    assert.equal((await exchanges.of(id, second))!.answer, null);
  }));

const BLOCKED = [
  ["waits for its retry", {}],
  ["has stopped its owner", { retry_schedule: [], on_dead: "stop" }],
] as const;
for (const [reason, settings] of BLOCKED) {
  Deno.test(`Q1: an owner continues at once behind an erased event that ${reason}`, () =>
    world(async (w) => {
      const { send, failing, erase, outcomes } = await sceneOf(w);
      const { id, url } = await failing("ordered", { ordering: "owner", ...settings });
      const [head, middle, last] = [await send("ada", 1), await send("ada", 2), await send("ada", 3)];
      w.net.at(url, 200);
      await erase(middle);
      assert.deepEqual([await outcomes(id, middle), await outcomes(id, last)], [["event_unavailable"], []]);
      await erase(head);
      assert.deepEqual(await outcomes(id, last), [200]);
    }));
}

Deno.test("the retry of an attempt that was in flight during the erasure ends in the second pass", () =>
  world(async (w) => {
    const { send, failing, erase, outcomes } = await sceneOf(w), { id, url } = await failing("slow");
    w.net.at(url, () => w.later(1_000, 500));
    const event = await send("ada", 1);
    await erase(event);
    await w.advance(2_000);
    assert.deepEqual(await outcomes(id, event), [500]);
    await w.jump(SECOND_PASS_AFTER_MS);
    w.first.system.background.wake("payload_erasures");
    await w.settle();
    assert.deepEqual(await outcomes(id, event), [500, "event_unavailable"]);
    assert.deepEqual(mentioning(await dump(w), ["^erasing"]), []);
  }));

Deno.test("erasing needs erasure:manage, and leaves mail to its own erasure", () =>
  world(async (w) => {
    const { site, base, send } = await sceneOf(w), path = `/v1/events/${await send("ada", 1)}/payload`;
    const { secret } = await site.key({
      permissions: ["events:read", "events:write", "webhooks:manage", "tenants:manage"],
    });
    assert.equal((await site.ask("DELETE", path, undefined, secret)).status, 403);
    assert.equal(
      (await site.ask("POST", `${base}/payload-erasures`, { owner_id: "ada" }, secret)).status,
      403,
    );
    const { identity, event } = await site.ok("POST", `${base}/identities`, { display_name: "Ada" });
    for (
      const response of [
        await site.ask("DELETE", `/v1/events/${event.id}/payload`),
        await site.ask("POST", `${base}/payload-erasures`, { owner_id: identity.id }),
      ]
    ) {
      refused(response, 409, "invalid_state");
      assert.match(response.text, /POST \/v1\/erasure-requests/);
    }
  }));

Deno.test("a request to erase does not read a large backlog, and erasures share the scan that ends their deliveries", () =>
  world(async (w) => {
    const { send, failing, erase, eraseOwner, outcomes, tenant } = await sceneOf(w),
      { system, kv, ids } = w.first;
    const [unsent] = await w.done(unsentItems(system, tenant.id, 1)), rows = 1_000;
    await w.advance(1);
    const { id } = await failing("down");
    const events = [await send("a", 1), await send("b", 2), await send("c", 3), await send("d", 4)];
    const backlog = Array.from({ length: rows }, (_, i) => {
      const items = Array.from({ length: 10 }, () => ({ ...unsent!, event: ids.ulid() as EventKey }));
      return system.jobs.write({ ...jobOf(id, unsent!), items }, w.now() + HOUR_MS, i > 0).writes;
    }).flat();
    await commitAll(system, backlog);
    const readBy = async (work: () => Promise<unknown>): Promise<number> =>
      (await meterRows(kv, work, QUEUE_FAMILIES)).read;
    for (const event of events.slice(0, 3)) assert.ok(await readBy(() => erase(event)) < 0.6 * rows);
    assert.ok(await readBy(() => eraseOwner("d")) < 0.6 * rows);
    await w.jump(SECOND_PASS_AFTER_MS);
    assert.ok(await readBy(() => w.done(system.erasures.resume(() => false))) < 2.5 * rows);
    for (const event of events) assert.deepEqual(await outcomes(id, event), [500, "event_unavailable"]);
    await commitAll(
      system,
      backlog.flatMap((write) => write.op === "set" ? { op: "delete", key: write.key } : []),
    );
  }));
