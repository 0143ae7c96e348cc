/** Which endpoints receive an event (S1, `filters`, `j15_partner_scope_filter`), by fan-out and by replay. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { appendPlatformEvent } from "../../../actors/outbox/platform/platform_event.ts";
import type { Id, IdentityId, PartnerId, TenantId } from "../../../lib/ids.ts";
import { type MatchEndpoint, type MatchEvent, mismatch } from "../../../lib/events/match.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { jobs } from "../../support/rows.ts";
import { world } from "../../support/world.ts";

const url = (name: string) => `https://${name}.example.com/in`;

Deno.test("j15_partner_scope_filter: by fan-out and replay a partner sees its tenants only", () =>
  world(async (w) => {
    const p = await w.partner(), q = await w.partner();
    const ofP = await w.tenant(p), ofQ = await w.tenant(q), free = await w.tenant();
    const names = ["platform", "p", "q", "ofp", "ofq", "free"];
    const owners = [null, p, q, ofP, ofQ, free];
    const rows: EndpointRow[] = [];
    for (const [i, name] of names.entries()) rows.push(await w.endpoint(owners[i]!, url(name)));
    w.net.at(url("ofq"), 410);
    const all = { p: await w.append(ofP), q: await w.append(ofQ), free: await w.append(free) };
    await w.settle();
    const types = (name: string) =>
      w.net.to(url(name)).map((r) => {
        const body = JSON.parse(r.body);
        return /disabled$/.test(body.type) ? body.type : body.tenant_id;
      }).sort();
    const both = ["webhook.disabled", "endpoint.disabled"];
    const wanted = (...list: string[]) => list.sort();
    assert.deepEqual(types("platform"), wanted(ofP.id, ofQ.id, free.id, ...both));
    assert.deepEqual(types("p"), wanted(ofP.id));
    assert.deepEqual(types("q"), wanted(ofQ.id, ...both));
    assert.deepEqual(types("ofp"), wanted(ofP.id));
    assert.deepEqual(types("ofq"), wanted(ofQ.id));
    assert.deepEqual(types("free"), wanted(free.id));

    w.net.received.length = 0;
    const selections = [
      { since: 0, until: w.now() + 1 },
      { event_ids: Object.values(all).flat().map((event) => event.id) },
    ];
    const { resender } = w.first.system, replay = resender.replay.bind(resender);
    const counts = async (i: number) => [
      (await w.done(replay(rows[i]!.id, selections[0]!))).queued,
      (await w.done(replay(rows[i]!.id, selections[1]!))).queued,
    ];
    assert.deepEqual(await counts(0), [5, 3]);
    assert.deepEqual(await counts(1), [1, 1]);
    assert.deepEqual(await counts(2), [3, 1]);
    assert.deepEqual(await counts(3), [1, 1]);
    assert.deepEqual(await counts(5), [1, 1]);
    assert.ok(w.net.to(url("p")).every((r) => JSON.parse(r.body).tenant_id === ofP.id));
  }));

Deno.test("j15_partner_scope_filter: that a partner's own endpoint was disabled can be replayed to its others by time, to no other partner's", () =>
  world(async (w) => {
    const p = await w.partner(), q = await w.partner(), tenant = await w.tenant(p);
    await w.endpoint(p, url("gone"));
    w.net.at(url("gone"), 410);
    await w.append(tenant);
    await w.settle();
    const replayed = async (partner: typeof p, name: string) => {
      const { id } = await w.endpoint(partner, url(name), { events: ["webhook.disabled"] });
      const window = { since: 0, until: w.now() + 1 };
      return (await w.done(w.first.system.resender.replay(id, window))).queued;
    };
    assert.deepEqual([await replayed(p, "p"), await replayed(q, "q")], [1, 0]);
  }));

Deno.test("S1: a tenant's member and billing events go to its endpoints, its partner's and the platform's", () =>
  world(async (w) => {
    const p = await w.partner(),
      q = await w.partner(),
      tenant = await w.tenant(p),
      sibling = await w.tenant(p);
    const owners = { tenant, p, platform: null, sibling, q };
    for (const [name, owner] of Object.entries(owners)) await w.endpoint(owner, url(name));
    w.time.now += 10;
    const event = { type: "billing.limit_reached", data: { feature: "seats", granted: 5, resets_at: null } };
    const { id } = await w.done(appendPlatformEvent(w.first.system, tenant.id, event));
    assert.deepEqual(w.net.received.map((r) => r.url).sort(), ["p", "platform", "tenant"].map(url));
    for (const { body } of w.net.received) {
      const { id: sent, tenant_id, sequence, type, data } = JSON.parse(body);
      assert.deepEqual({ id: sent, tenant_id, sequence }, { id, tenant_id: tenant.id, sequence: null });
      assert.deepEqual({ type, data }, event);
    }
  }));

Deno.test("filters: types, later types under *, identities, and nothing from before the endpoint", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.append(tenant, [{ type: "order.paid" }]);
    w.time.now += 10;
    const a = w.first.ids.next("identity"), b = w.first.ids.next("identity");
    await w.endpoint(tenant, url("all"));
    await w.endpoint(tenant, url("typed"), { events: ["message.sent", "domain.created"] });
    await w.endpoint(tenant, url("family"), { events: ["message.*", "domain.verified"] });
    const only = await w.endpoint(tenant, url("only"));
    await w.store.set(["endpoint", only.id], { ...only, identity_ids: [a] });
    w.time.now += 10;
    await w.append(tenant, [
      { type: "message.sent", identity: a },
      { type: "message.sent", identity: b },
      { type: "domain.created" },
      { type: "brand.new" },
      { type: "message.invented_later" },
    ]);
    await w.settle();
    const got = (name: string) => w.net.to(url(name)).map((r) => JSON.parse(r.body).sequence).sort();
    assert.deepEqual(got("all"), [2, 3, 4, 5, 6]);
    assert.deepEqual(got("typed"), [2, 3, 4]);
    assert.deepEqual(got("family"), [2, 3, 6]);
    assert.deepEqual(got("only"), [2]);
  }));

Deno.test("filters: endpoints of a partner and the platform name types of tenants, registered or not", () =>
  world(async (w) => {
    const p = await w.partner(), q = await w.partner();
    const events = ["order.paid", "message.seen"];
    for (const [name, owner] of Object.entries({ p, q, platform: null })) {
      await w.endpoint(owner, url(name), { events });
    }
    w.time.now += 10;
    await w.append(await w.tenant(p), [{ type: "order.paid" }, { type: "order.sent" }, {
      type: "message.seen",
    }]);
    await w.settle();
    const got = (name: string) => w.net.to(url(name)).map((r) => JSON.parse(r.body).type).sort();
    assert.deepEqual([got("p"), got("platform"), got("q")], [events.toSorted(), events.toSorted(), []]);
  }));

Deno.test("filters: an endpoint made while an event waits for its fan-out gets it through replay only", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.first.system.flow.pump.stop();
    const [event] = await w.append(tenant);
    w.time.now += 10;
    const { id } = await w.endpoint(tenant, url("new"));
    w.first.system.flow.pump.start();
    await w.settle();
    assert.deepEqual([w.net.received.length, await jobs(w)], [0, []]);
    await w.done(w.first.system.resender.replay(id, { event_ids: [event!.id] }));
    assert.equal(w.net.received.length, 1);
  }, { hotHandOff: false }));

Deno.test("filters: an edit of a subscription counts from the next event, in this isolate and in others", () =>
  world(async (w) => {
    const tenant = await w.tenant(), other = await w.isolate();
    const endpoint = await w.endpoint(tenant, url("a"), { events: ["message.sent"] });
    await w.append(tenant, [{ type: "domain.created" }]);
    await w.append(tenant, [{ type: "domain.created" }], "b", other); // both have it cached now
    await w.settle();
    assert.equal(w.net.received.length, 0);
    await w.done(
      updateEndpoint(w.first.system, endpoint.id, { events: ["domain.created"], url: url("b") }, null),
    );
    await w.append(tenant, [{ type: "domain.created" }]);
    await w.append(tenant, [{ type: "domain.created" }], "b", other);
    await w.settle();
    assert.deepEqual(w.net.received.map((r) => r.url), [url("b"), url("b")]);
  }));

Deno.test("S1: scope, type, identity and state of an endpoint decide whether it receives an event", () => {
  const t1 = "ten_1" as TenantId,
    t2 = "ten_2" as TenantId,
    p1 = "ptn_1" as PartnerId,
    p2 = "ptn_2" as PartnerId;
  const i1 = "idn_1" as IdentityId, i2 = "idn_2" as IdentityId;
  const self = "whk_1" as Id<"endpoint">, other = "whk_2" as Id<"endpoint">;
  const event = (e: Partial<MatchEvent>): MatchEvent => ({
    type: "message.sent",
    tenant: t1,
    partner: p1,
    identity: i1,
    about: null,
    ...e,
  });
  const endpoint = (e: Partial<MatchEndpoint>): MatchEndpoint => ({
    id: self,
    tenant_id: null,
    partner_id: null,
    events: ["*"],
    identity_ids: null,
    enabled: true,
    deleted_at: null,
    ...e,
  });
  const about = { type: "webhook.disabled", identity: null };
  const failing = { type: "endpoint.failing", identity: null };
  const table: [Partial<MatchEvent>, Partial<MatchEndpoint>, string | null, string][] = [
    [{}, {}, null, "platform sees every tenant"],
    [{}, { tenant_id: t1 }, null, "its own tenant"],
    [{}, { tenant_id: t2 }, "other_scope", "another tenant"],
    [{}, { partner_id: p1 }, null, "its partner's tenant"],
    [{}, { partner_id: p2 }, "other_scope", "another partner's tenant"],
    [{ partner: null }, { partner_id: p1 }, "other_scope", "a tenant no partner made"],
    [{ tenant: null, partner: null }, { partner_id: p1 }, "other_scope", "a platform event"],
    [{ tenant: null, partner: null }, { tenant_id: t1 }, "other_scope", "a platform event, for a tenant"],
    [{}, { events: ["message.sent"] }, null, "its type"],
    [{}, { events: ["message.send"] }, "event_type", "a type's neighbour"],
    [{}, { events: [] }, "event_type", "no type"],
    [{}, { identity_ids: [i1] }, null, "its identity"],
    [{}, { identity_ids: [i2] }, "identity_filter", "another identity"],
    [{}, { identity_ids: [] }, "identity_filter", "no identity"],
    [{ identity: null }, { identity_ids: [i1] }, "identity_filter", "an event without identity"],
    [{ identity: null }, {}, null, "an event without identity, no filter"],
    [{}, { enabled: false }, "disabled", "disabled"],
    [{}, { deleted_at: 1 }, "deleted", "deleted"],
    [{}, { tenant_id: t2, enabled: false }, "other_scope", "the scope is judged before what tells of it"],
    [{ type: "webhook.test" }, {}, "test_events_are_never_fanned_out", "a test"],
    [{ ...about, about: other }, {}, null, "another endpoint's end"],
    [{ ...about, about: self }, {}, "about_itself", "its own end"],
    [{ ...about, about: other }, { tenant_id: t1 }, "other_scope", "a tenant is not told"],
    [{ ...about, about: other, tenant: null }, { partner_id: p1 }, null, "its partner's endpoint's end"],
    [{ ...about, about: other, tenant: null }, { partner_id: p2 }, "other_scope", "another partner's"],
    [{ ...failing, about: other }, { tenant_id: t1 }, null, "the tenant is told that one of its own fails"],
    [{ ...failing, about: other }, { tenant_id: t2 }, "other_scope", "no other tenant is"],
    [{ ...failing, about: self }, { tenant_id: t1 }, "about_itself", "nor the one that fails"],
  ];
  for (const [e, p, verdict, reason] of table) assert.equal(mismatch(event(e), endpoint(p)), verdict, reason);
});
