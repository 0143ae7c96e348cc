/** Erasing the payloads of all events of an owner. */
import assert from "node:assert/strict";
import { SECOND_PASS_AFTER_MS } from "../../../../actors/delivery/erasure/erasures.ts";
import { dump, mentioning, siteOf } from "../../accounts/deletion/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { type World, world } from "../../../support/world.ts";
import { sceneOf } from "./support.ts";

const OWNER = "users/Zoë Müller+1";
const holding = async (w: World, text: string): Promise<number> => mentioning(await dump(w), [text]).length;

Deno.test("an owner's payloads are erased within the request, and nobody else's, nor later ones", () =>
  world(async (w) => {
    const { site, base, send, failing, eraseOwner, outcomes } = await sceneOf(w);
    const { id, url } = await failing("ordered", { ordering: "owner" });
    const ids = [await send(OWNER, "PRIVATE"), await send(OWNER, "PRIVATE")];
    await send(OWNER.toLowerCase(), "KEPT");
    await w.done(w.append(await w.tenant(), [{ data: "KEPT" }], OWNER));
    const { status, body } = await eraseOwner(OWNER);
    assert.deepEqual([status, body.status, body.events_erased], [200, "completed", 2]);
    assert.deepEqual(await site.ok("GET", `${base}/payload-erasures/${body.id}`), body);
    assert.deepEqual(await outcomes(id, ids[0]!), [500, "event_unavailable"]);
    assert.deepEqual(await outcomes(id, ids[1]!), ["event_unavailable"]);

    w.net.at(url, 200);
    w.time.now--; // in the same millisecond as the erasure, so that only its sequence tells
    assert.deepEqual(await outcomes(id, await send(OWNER, "KEPT")), [200]);
    await w.jump(SECOND_PASS_AFTER_MS);
    w.first.system.background.wake("payload_erasures");
    await w.settle();
    assert.deepEqual([await holding(w, "PRIVATE"), await holding(w, "KEPT"), await holding(w, "^erasing")], [
      0,
      3,
      0,
    ]);
    const audit = await site.ask("GET", "/v1/audit-events?action=owner.payloads_erased");
    assert.deepEqual([audit.body.data.length, audit.text.includes("Müller")], [1, false]);
    assert.equal((await eraseOwner("unknown")).body.events_erased, 0);
  }));

Deno.test("the hash in an erasure's audit entry finds that owner again, in that tenant only", () =>
  world(async (w) => {
    const { site, base, send, eraseOwner } = await sceneOf(w);
    await eraseOwner(OWNER);
    const [entry] = (await site.ok("GET", "/v1/audit-events?action=owner.payloads_erased")).data;
    const other = await w.tenant();
    await w.done(w.append(other, [{ data: "KEPT" }], OWNER));
    await send(OWNER, "PRIVATE");
    await send("another", "KEPT");
    const erase = (at: string, owner_id: string) =>
      w.done(site.ask("POST", `${at}/payload-erasures`, { owner_id, hashed: true }));
    assert.equal((await erase(base, OWNER)).status, 400);
    assert.equal((await erase(`/v1/tenants/${other.id}`, entry.changes[0].new)).body.events_erased, 0);
    assert.equal((await erase(base, entry.changes[0].new)).body.events_erased, 1);
    assert.deepEqual([await holding(w, "PRIVATE"), await holding(w, "KEPT")], [0, 2]);
  }));

for (const crashes of [false, true]) {
  Deno.test(`a large owner is erased in the background${crashes ? ", by another instance after a crash" : ""}`, () =>
    world(async (w) => {
      const { site, tenant, base, eraseOwner } = await sceneOf(w);
      for (let i = 0; i < 6; i++) await w.done(w.append(tenant, Array(100).fill({ data: "PRIVATE" }), OWNER));
      let commits = 0, largest = 0;
      w.first.kv.afterCommit = (_, keys) => {
        largest = Math.max(largest, keys.length);
        if (!keys.some(([family]) => family === "ev") || ++commits < 14 || !crashes) return;
        w.first.crash();
        return new Promise(() => {});
      };
      const { status, body } = await eraseOwner(OWNER);
      assert.deepEqual([status, body.status, body.events_erased], [202, "running", 500]);
      assert.deepEqual([w.first.crashed, await holding(w, "PRIVATE") > 0], [crashes, crashes]);
      const reader = crashes ? await siteOf(w, await w.isolate(), site.token) : site;
      const done = await reader.ok("GET", `${base}/payload-erasures/${body.id}`);
      assert.deepEqual([done.status, done.events_erased, await holding(w, "PRIVATE")], ["completed", 600, 0]);
      assert.ok(largest < 100, `${largest} rows in a commit`);
    }));
}

Deno.test("the console erases an event and an owner after a confirmation, and the portal cannot", () =>
  world(async (w) => {
    const { site, tenant, base, send } = await sceneOf(w);
    const [one, other] = [await send(OWNER, "FIRST"), await send(OWNER, "SECOND")];
    const operator = new Visitor(site), customer = new Visitor(site);
    await operator.signIn(site.token);
    await customer.enter((await site.ok("POST", `${base}/portal-links`, { mode: "manage" })).url);
    const linkOn = async (visitor: Visitor, path: string) =>
      /href="([^"]*\/erase(?:\?[^"]*)?)"/.exec((await w.done(visitor.get(path))).text)?.[1];
    const page = `/console/events/${one}`, list = `/console/${tenant.id}/events`;
    const ofOwner = new URLSearchParams({ owner_id: OWNER }), form = `/console/${tenant.id}/erase`;
    assert.equal(await linkOn(customer, page), undefined);
    for (const path of [`${page}/erase`, form]) {
      assert.ok((await customer.post(path, { owner_id: OWNER })).status >= 403);
    }

    assert.equal(await linkOn(operator, page), `${page}/erase`);
    assert.match((await operator.get(`${page}/erase`)).text, /cannot be undone/);
    assert.equal(await holding(w, "FIRST"), 1);
    assert.equal((await w.done(operator.post(`${page}/erase`))).location, page);
    assert.match((await operator.get(page)).text, /payload was erased/);
    assert.deepEqual([await holding(w, "FIRST"), await holding(w, "SECOND")], [0, 1]);

    assert.equal(await linkOn(operator, list), undefined);
    for (const path of [`${list}?${ofOwner}`, `/console/find?${new URLSearchParams({ q: OWNER })}`]) {
      assert.equal(await linkOn(operator, path), `${form}?${ofOwner}`, path);
    }
    assert.equal((await operator.post(form, { owner_id: "" })).status, 400);
    const { location } = await w.done(operator.post(form, { owner_id: OWNER }));
    assert.match((await operator.get(location!)).text, /Erased the payloads of 2 events/);
    assert.match((await operator.get(`/console/events/${other}`)).text, /payload was erased/);
  }));
