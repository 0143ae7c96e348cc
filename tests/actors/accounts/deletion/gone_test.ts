/** From the response on a deleted tenant is gone, on every instance, while its rows are still there. */
import assert from "node:assert/strict";
import { makeRelayedEvents } from "../../../../actors/ingest/relayed_events.ts";
import { makeOutbox } from "../../../../actors/outbox/atomic_outbox.ts";
import { TENANT_CACHE_MS } from "../../../../actors/outbox/owner.ts";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import { makeIds } from "../../../../lib/ids.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { limiterOf } from "../../../../routes/app.ts";
import { type Json, refused } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { world } from "../../../support/world.ts";
import {
  complete,
  dump,
  fill,
  firstSite,
  isRecord,
  mentioning,
  type Site,
  siteOf,
  twoSites,
} from "./support.ts";

const EVENT = { type: "order.paid", data: 1 };

/** The purge does not begin, as on a store that is busy with a large one. */
const withoutPurge = (...sites: Site[]) =>
  sites.forEach(({ isolate }) => isolate.system.background.disable("tenant_deletions"));

const eventsOf = async (site: Site, tenant: string): Promise<string[]> =>
  (await site.ok("GET", `/v1/tenants/${tenant}/events?limit=100`)).data.map(({ id }: Json) => id).sort();

Deno.test("deletion: nothing of the tenant answers on another instance, which has all of it cached", async () => {
  await world(async (w) => {
    const site = await firstSite(w), doomed = await fill(w, site, "doomed", site.token);
    const deleter = await siteOf(w, await w.isolate(), site.token);
    const wide = await w.endpoint(null, "https://platform.example.com/in");
    const [key] = (await site.ok("GET", "/v1/keys?tenant_id=doomed")).data;
    await site.ok("GET", "/v1/listen", undefined, doomed.listenToken);
    withoutPurge(deleter, site);
    await deleter.ok("DELETE", "/v1/tenants/app_doomed");

    for (const secret of [doomed.key, doomed.listenToken]) {
      refused(await site.ask("GET", `/v1/events/${doomed.event}`, undefined, secret), 401, "unauthenticated");
    }
    refused(await site.ask("POST", "/v1/events", EVENT, doomed.key), 401, "unauthenticated");
    const missing: [path: string, code: string][] = [
      ...[doomed.id, "doomed", "app_doomed"].map((
        name,
      ): [string, string] => [`/v1/tenants/${name}`, "tenant"]),
      [doomed.endpoint, "webhook"],
      [`${doomed.endpoint}/deliveries`, "webhook"],
      [`/v1/events/${doomed.event}`, "event"],
      ["/v1/events/doomed", "event"],
      [`/v1/keys/${key.id}`, "key"],
      [`/v1/identities/${doomed.identity}`, "identity"],
    ];
    for (const [path, thing] of missing) refused(await site.ask("GET", path), 404, `${thing}_not_found`);
    assert.deepEqual((await site.ok("GET", "/v1/tenants")).data, []);
    assert.deepEqual((await site.services.roster.read()).endpoints.map(({ id }) => id), [wide.id]);
    assert.equal(
      (await site.ok("POST", `/v1/webhooks/${wide.id}/replay`, { event_ids: [doomed.event] })).queued,
      0,
    );
    for (const visitor of [doomed.portal, doomed.console]) {
      assert.match(
        (await visitor.get(`/console/${doomed.id}`)).location ?? "",
        /^\/console\/(sign-in|portal)/,
      );
    }
    assert.notEqual((await new Visitor(site).enter(doomed.link)).status, 303);

    const requests = w.net.received.length;
    await w.jump(12 * HOUR_MS);
    await w.done(site.isolate.system.sweep());
    await w.advance(2_000);
    assert.equal(w.net.received.length, requests, "D2: no retry is dialled");
    const names = { slug: "doomed", name: "New", external_id: "doomed", svix_id: "app_doomed" };
    assert.notEqual((await site.ok("POST", "/v1/tenants", names)).id, doomed.id);
    await complete(w, await w.isolate());
    assert.equal((await site.ok("GET", "/v1/tenants/doomed")).name, "New");
  });
});

Deno.test("D2: claimed deliveries of a deleted tenant are not dialled, and the one in flight leaves no row", async () => {
  await world(async (w) => {
    const [deleter, site] = await twoSites(w),
      tenant = await w.tenant(),
      url = "https://doomed.example.com/in";
    const endpoint = await w.endpoint(tenant, url, { max_per_second: 1 });
    w.net.at(url, () => w.later(900, 500));
    await w.done(w.append(tenant, 3, "owner", site.isolate));
    withoutPurge(deleter, site);
    await deleter.ok("DELETE", `/v1/tenants/${tenant.id}`);
    await w.advance(6_000);
    assert.equal(w.net.received.length, 1);
    await complete(w, await w.isolate());
    assert.deepEqual(mentioning(await dump(w), [tenant.id, endpoint.id]).filter((key) => !isRecord(key)), []);
  });
});

async function sendMessage(site: Site, key: string, more: Json, headers: Json = {}): Promise<string> {
  const body = { eventType: "order.paid", payload: {}, ...more };
  return (await site.ok("POST", "/api/v1/app/acme/msg", body, key, headers)).id;
}

/** Each way to send an event to the tenant `acme`. Returns the event's id. */
const SENDERS: Record<string, (site: Site, key: string) => Promise<string>> = {
  "an event": async (site, key) =>
    (await site.ok("POST", "/v1/events", { ...EVENT, tenant: "acme" }, key)).event.id,
  "an event_id that the old tenant had": async (site, key) =>
    (await site.ok("POST", "/v1/events", { ...EVENT, tenant: "acme", event_id: "once" }, key)).event.id,
  "a batch in order": async (site, key) => {
    const body = { events: [{ ...EVENT, tenant: "acme", owner: "o" }], in_order: true };
    return (await site.ok("POST", "/v1/events/batch", body, key, {
      "idempotency-key": site.isolate.ids.ulid(),
    })).data[0]
      .event.id;
  },
  "an owner's event": async (site, key) =>
    (await site.ok("POST", "/v1/tenants/acme/owners/o/events", EVENT, key)).event.id,
  "an Idempotency-Key that the old tenant had": async (site, key) =>
    (await site.ok("POST", "/v1/tenants/acme/owners/o/events", EVENT, key, { "idempotency-key": "once" }))
      .event.id,
  "a Svix message": (site, key) => sendMessage(site, key, {}),
  "a Svix message with an eventId that the old tenant had": (site, key) =>
    sendMessage(site, key, { eventId: "once" }),
  "a Svix message under a key that the old tenant had": (site, key) =>
    sendMessage(site, key, {}, { "idempotency-key": "once" }),
  "a platform event": async (site, key) => {
    const data = { user_id: `usr_${site.isolate.ids.ulid()}`, role: "admin" };
    return (await site.ok("POST", "/v1/tenants/acme/platform-events", { type: "member.joined", data }, key))
      .event.id;
  },
};

Deno.test("deletion: a tenant created again under its name gets its events, also from an instance with stale caches", async (t) => {
  await world(async (w) => {
    const [one, stale] = await twoSites(w),
      { id: partner_id } = await one.ok("POST", "/v1/partners", { name: "P" });
    withoutPurge(one, stale);
    for (const key of [one.token, (await one.key({ level: "partner", partner_id })).secret]) {
      for (const [name, send] of Object.entries(SENDERS)) {
        await t.step(name, async () => {
          await one.ok("PUT", "/v1/tenants/acme", {}, key);
          await send(stale, key);
          await one.ok("DELETE", "/v1/tenants/acme", undefined, key);
          const { id } = await one.ok("PUT", "/v1/tenants/acme", {}, key);
          assert.deepEqual([await send(stale, key)], await eventsOf(one, id));
          await one.ok("DELETE", "/v1/tenants/acme", undefined, key);
        });
      }
    }
    await t.step("a type that only the new tenant has", async () => {
      await one.ok("PUT", "/v1/tenants/acme", {});
      await SENDERS["an event"]!(stale, one.token);
      await one.ok("DELETE", "/v1/tenants/acme");
      await one.ok("PUT", "/v1/tenants/acme", {});
      await one.ok("PUT", "/v1/tenants/acme/event-types/new.type", { schema: true, example: 1 });
      const { event } = await stale.ok("POST", "/v1/events", { type: "new.type", data: 1, tenant: "acme" });
      assert.deepEqual(await eventsOf(one, "acme"), [event.id]);
    });
  });
});

Deno.test("deletion: the store's first one waits until the other instances check their tenants", async () => {
  await world(async (w) => {
    const one = await siteOf(w), stale = await siteOf(w, await w.isolate(), one.token);
    await one.ok("PUT", "/v1/event-types/order.paid", { schema: true, example: 1 });
    const { tenant_id: tenant } = await stale.ok("POST", "/v1/events", { ...EVENT, tenant: "acme" });
    let deleted = false;
    const deleting = one.ok("DELETE", "/v1/tenants/acme").then(() => deleted = true);
    await w.advance(TENANT_CACHE_MS - 1);
    assert.equal(deleted, false);
    await w.advance(1);
    await deleting;
    refused(await stale.ask("POST", "/v1/events", { ...EVENT, tenant }), 404, "tenant_not_found");
  });
});

Deno.test("deletion: of events that race it, each is the old tenant's from before the response, or the new one's", async () => {
  await world(async (w) => {
    const sites = await twoSites(w), accepted: { tenant: string; id: string; late: boolean }[] = [];
    const { id: old } = await sites[0].ok("PUT", "/v1/tenants/acme", {});
    let deleted = false, deleting: Promise<unknown> | undefined;
    await Promise.all(Array.from({ length: 8 }, async (_, i) => {
      for (let afterwards = 0; afterwards < 5;) {
        const late = deleted, body = { ...EVENT, tenant: "acme", ...i > 3 && { owner: `o${i % 3}` } };
        const answer = await sites[i % 2]!.ask("POST", "/v1/events", body);
        if (answer.status === 201) {
          accepted.push({ tenant: answer.body.tenant_id, id: answer.body.event.id, late });
        } else {
          refused(answer, 404, "tenant_not_found");
          await sites[i % 2]!.ok("PUT", "/v1/tenants/acme", {});
        }
        if (accepted.length > 16) {
          deleting ??= sites[0].ok("DELETE", "/v1/tenants/acme").finally(() => deleted = true);
        }
        if (late) afterwards++;
      }
    }));
    await deleting;
    assert.deepEqual(accepted.filter(({ tenant, late }) => late && tenant === old), []);
    await complete(w);
    const ofNew = accepted.filter(({ tenant }) => tenant !== old).map(({ id }) => id).sort();
    const rows = await dump(w);
    assert.deepEqual(
      [...rows.keys()].filter((key) => key.startsWith("ev ")).map((key) => `evt_${key.slice(3)}`),
      ofNew,
    );
    assert.deepEqual(mentioning(rows, [old]).filter((key) => !isRecord(key)), []);
  });
});

Deno.test("deletion: the relay drops the tenant's events, and keeps those of an id that never was", async () => {
  await world(async (w) => {
    const [one, stale] = await twoSites(w),
      send = makeRelayedEvents(stale.services, limiterOf(stale.services));
    const { id } = await one.ok("PUT", "/v1/tenants/acme", {});
    const relay = async (...tenants: string[]) =>
      (await send(tenants.map((tenant) => JSON.stringify({ ...EVENT, tenant, owner: "o" })))).map((one) =>
        one?.code
      );
    await relay(id);
    await one.ok("DELETE", `/v1/tenants/${id}`);
    await relay(id); // by the stale cache
    assert.deepEqual(await relay(id, id, w.first.ids.next("tenant")), [
      undefined,
      undefined,
      "tenant_not_found",
    ]);
    await complete(w);
    assert.deepEqual(mentioning(await dump(w), [id]).filter((key) => !isRecord(key)), []);
  });
});

Deno.test("deletion: an application's own commit fails if the tenant is deleted after the append", async () => {
  await world(async (w) => {
    const site = await firstSite(w), { id: tenant } = await w.tenant(), operation = w.store.atomic();
    const outbox = makeOutbox({
      kv: w.store,
      now: w.now,
      ids: makeIds(w.now, w.unit),
      catalogue,
      doorbell: false,
    });
    await outbox.append(operation, { ...EVENT, tenant, owner: "o" });
    await site.ok("DELETE", `/v1/tenants/${tenant}`);
    assert.equal((await outbox.commit(operation)).ok, false);
    await assert.rejects(
      outbox.append(w.store.atomic(), { ...EVENT, tenant, owner: "o" }),
      /Cannot find this tenant/,
    );
  });
});

Deno.test("deletion: only a platform key or the tenant's partner may delete it, or see its deletion", async () => {
  await world(async (w) => {
    const site = await siteOf(w), partners = [await w.partner(), await w.partner()];
    const [own, other] = await Promise.all(
      partners.map(async (partner_id) => (await site.key({ level: "partner", partner_id })).secret),
    );
    const { id } = await w.tenant(partners[0]),
      path = `/v1/tenants/${id}`,
      status = `/v1/tenant-deletions/${id}`;
    const { secret: itself } = await site.key({ level: "tenant", tenant_id: id });
    refused(await site.ask("DELETE", path, undefined, itself), 403, "scope_denied");
    refused(await site.ask("DELETE", path, undefined, other), 404, "tenant_not_found");
    refused(await site.ask("GET", status), 404, "tenant_deletion_not_found");
    assert.equal((await site.ask("DELETE", path, undefined, own)).status, 202);
    refused(await site.ask("DELETE", path, undefined, own), 404, "tenant_not_found");
    assert.equal((await site.ok("GET", status, undefined, own)).status, "running");
    refused(await site.ask("GET", status, undefined, other), 404, "tenant_deletion_not_found");
    const details = async (key?: string) =>
      (await site.ask("POST", "/v1/events", { ...EVENT, tenant: id }, key)).body.error.details;
    assert.deepEqual([await details(own), await details(other)], [{ deleted: true }, {}]);
  });
});
