/**
 * The library's outbox beside a running system, over one real KV. Its rows are those of any owner, written in
 * the application's own commit.
 */
import assert from "node:assert/strict";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import { loadEvent } from "../../../../lib/store/events/event_store.ts";
import { makeOutbox } from "../../../../actors/outbox/atomic_outbox.ts";
import { eventRowOf } from "../../../../lib/store/events/event_row.ts";
import type { EventKey, GivenId } from "../../../../lib/ids.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { ownerKeys } from "../../../../lib/store/rows/owners.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { makeIds } from "../../../../lib/ids.ts";
import { makeOutbox as makePublic, OutboxError } from "../../../../mod.ts";
import { startKvConnect } from "../../../support/kv_connect/server.ts";
import { type World, world } from "../../../support/world.ts";
import { within } from "../../../support/within.ts";

const URL_ONE = "https://one.example.com/in";
const ID = "evt_01K0000000000000000000000A" as GivenId;

/** The library takes an application's `Deno.Kv`, in every tier. */
const onDenoKv: typeof world = (body, options) =>
  world(body, { ...options, open: () => Deno.openKv(":memory:") });

async function typed(w: World): Promise<TenantRow> {
  const tenant = await w.tenant(await w.partner());
  await w.first.system.eventTypes.put(tenant.id, {
    name: "order.paid",
    description: "",
    schema: { type: "object", properties: { n: { type: "integer" } }, required: ["n"] },
    example: { n: 1 },
  });
  return tenant;
}

/** An application's process: its own ids over the same store. */
const outboxOf = (w: World, doorbell = false) =>
  makeOutbox({ kv: w.store, now: w.now, ids: makeIds(w.now, w.unit), catalogue, doorbell });

async function rowsOf(kv: Deno.Kv): Promise<Map<string, unknown>> {
  const rows = new Map<string, unknown>();
  for await (const { key, value } of kv.list({ prefix: [] })) rows.set(JSON.stringify(key), value);
  return rows;
}

const order = (n: number) => ["order", n];

Deno.test("O1: the event is there exactly when the application's commit is", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = outboxOf(w), before = await rowsOf(w.store);
    const event = { tenant: tenant.id, owner: "order-1", type: "order.paid", data: { n: 1 } };

    const lost = w.store.atomic().check({ key: order(1), versionstamp: "00000000000000000001" });
    await outbox.append(lost.set(order(1), "paid"), event);
    assert.equal((await lost.commit()).ok, false);
    assert.deepEqual(await rowsOf(w.store), before, "neither the order nor the event");

    const kept = w.store.atomic().check({ key: order(1), versionstamp: null }).set(order(1), "paid");
    const { key } = await outbox.append(kept, event);
    assert.ok((await kept.commit()).ok);
    assert.equal((await w.store.get(order(1))).value, "paid");
    assert.notEqual((await w.store.get(eventKeys.event(key))).value, null);
  });
});

Deno.test("O1: the rows are those an owner's own turn writes", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w);
    const grown = async (act: () => Promise<unknown>) => {
      const before = await rowsOf(w.store);
      await act();
      const rows = [...await rowsOf(w.store)].filter(([key]) => !before.has(key));
      // Ids and times differ by nature; everything else may not.
      const shape = (text: string) =>
        text.replace(/keys\\":\\"\w+/, "keys TAILS").replace(/[0-7][0-9A-HJKMNP-TV-Z]{25}/g, "ULID")
          .replace(/\d{13}/g, "MS");
      return rows.map(([key, value]) => {
        const [family, event] = JSON.parse(key);
        const row = family === "ev" ? eventRowOf(event, value) : null;
        const shown = row === null
          ? value
          : { ...row, body: new TextDecoder().decode(row.body as Uint8Array) };
        return shape(key + JSON.stringify(shown)).replace(/"occurred_at":"[^"]+"/, "AT").replace(
          /\\"occurred_at\\":\\"[^"]+\\"/,
          "AT",
        );
      }).filter((row) => !row.startsWith('["instance"')).map((row) => row.replace(/\["job",\d/, '["job",S'))
        .sort();
    };
    const data = { n: 7 }, event_id = ID;
    const own = await grown(() => w.append(tenant, [{ data, event_id }], "same"));
    const other = await grown(async () => {
      const operation = w.store.atomic();
      const id = "evt_01K0000000000000000000000B" as GivenId;
      await outboxOf(w).append(operation, {
        tenant: tenant.id,
        owner: "else",
        type: "order.paid",
        data,
        event_id: id,
      });
      await operation.commit();
    });
    assert.deepEqual(other.map((row) => row.replaceAll("else", "same")), own);
    assert.equal(own.length, 7, "event, by tenant, by partner, its producer's id both ways, sequence, job");
  }, { hotHandOff: false, jobShards: 1, maxInFlight: 0 });
});

Deno.test("O2: sequences go on from the owner's, two events of one commit in order, and a stale one does not commit", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = outboxOf(w);
    await w.append(tenant, 2, "order-1");
    const event = { tenant: tenant.id, owner: "order-1", type: "order.paid", data: { n: 1 } };
    const operation = w.store.atomic();
    const [third, fourth] = await Promise.all([
      outbox.append(operation, event),
      outbox.append(operation, event),
    ]);
    assert.deepEqual([third!.sequence, fourth!.sequence], [3, 4]);
    const stale = w.store.atomic();
    await outbox.append(stale, event);
    assert.ok((await operation.commit()).ok);
    assert.equal((await stale.commit()).ok, false, "its number is taken");
    const [fifth] = await w.append(tenant, 1, "order-1");
    assert.equal(fifth!.sequence, 5, "the owner's actor saw that another wrote");
  });
});

Deno.test("O2: an id appended before is answered and spends no number, in the same commit and in a later one", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = outboxOf(w);
    const event = { tenant: tenant.id, owner: "o", type: "order.paid", data: { n: 1 }, event_id: ID };
    const operation = w.store.atomic();
    const first = await outbox.append(operation, event), again = await outbox.append(operation, event);
    assert.ok((await operation.commit()).ok);
    const later = w.store.atomic().set(order(2), 1);
    const third = await outbox.append(later, event);
    assert.ok((await later.commit()).ok);
    for (const repeat of [again, third]) assert.deepEqual(repeat, { ...first, duplicate: true });
    assert.equal(
      (await w.store.get(ownerKeys.ownerMeta({ kind: "custom", tenant: tenant.id, id: "o" }))).value,
      1,
    );
  });
});

Deno.test("J1: a running system in another process delivers what the library appended within two seconds", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = outboxOf(w);
    await w.endpoint(tenant, URL_ONE);
    await w.advance(SECOND_MS);
    const ids: string[] = [];
    for (let n = 0; n < 3; n++) {
      const operation = w.store.atomic().set(order(n), "paid");
      const event = { tenant: tenant.id, owner: `order-${n % 2}`, type: "order.paid", data: { n } };
      ids.push((await outbox.append(operation, event)).id);
      assert.ok((await operation.commit()).ok);
    }
    await w.advance(2 * SECOND_MS);
    assert.deepEqual(w.net.to(URL_ONE).map((request) => request.id).sort(), ids.sort());
    assert.equal((await w.store.get(jobKeys.heartbeat("outbox"))).value, null, "the note is taken away");
  });
});

Deno.test("J1: the doorbell rings in the commit, at most once a second", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = outboxOf(w, true), rung = Promise.withResolvers<unknown>();
    let rings = 0;
    const listening = w.store.listenQueue((message) => (rings++, rung.resolve(message)));
    listening.catch(() => {});
    for (let n = 0; n < 3; n++) {
      const operation = w.store.atomic();
      await outbox.append(operation, { tenant: tenant.id, owner: "o", type: "order.paid", data: { n } });
      await operation.commit();
    }
    const message = await within("the doorbell rings", rung.promise) as { kind: string };
    assert.equal(message.kind, "doorbell");
    assert.equal(rings, 1);
  });
});

Deno.test("outbox: what cannot be appended says why and puts nothing on the operation", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = makePublic(w.store), before = await rowsOf(w.store);
    const good = { tenant: tenant.id as string, owner: "o", type: "order.paid", data: { n: 1 } as unknown };
    const cases: [Partial<typeof good> & { eventId?: string; id?: string }, string, string | undefined][] = [
      [{ type: "order.payed" }, "invalid_request", "type"],
      [{ type: "message.received" }, "invalid_request", "type"],
      [{ data: { n: "1" } }, "invalid_request", "data.n"],
      [{ data: undefined }, "invalid_request", "data"],
      [{ owner: "" }, "invalid_request", "key"],
      [{ tenant: "acme" }, "invalid_request", "tenant"],
      [{ eventId: "order\n1" }, "invalid_request", "eventId"],
      [{ eventId: "ö".repeat(129) }, "invalid_request", "eventId"],
      [{ id: "paid-1" }, "invalid_request", "id"],
      [{ tenant: "ten_01K0000000000000000000000A" }, "tenant_not_found", undefined],
      [{ data: { n: 1, more: "x".repeat(600_000) } }, "invalid_request", "data"],
    ];
    const operation = w.store.atomic();
    for (const [change, code, path] of cases) {
      const error = await outbox.append(operation, { ...good, ...change }).then(
        () => null,
        (thrown) => thrown,
      );
      assert.ok(error instanceof OutboxError, `${path}: ${error}`);
      assert.deepEqual([error.code, error.errors[0]?.path], [code, path]);
    }
    await operation.commit();
    assert.deepEqual(await rowsOf(w.store), before);
  });
});

Deno.test("outbox: numbers and text of the data go out as JSON has them", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), outbox = makePublic(w.store), operation = w.store.atomic();
    const data = { n: 1, at: new Date(0), gone: undefined, text: "é\u2028" };
    const { id, type, sequence, duplicate } = await outbox.append(operation, {
      tenant: tenant.id,
      owner: "o",
      type: "order.paid",
      data,
    });
    await operation.commit();
    assert.deepEqual([type, sequence, duplicate], ["order.paid", 1, false]);
    const sent = new TextDecoder().decode((await loadEvent(w.store, id.slice(4) as EventKey))!.body!);
    assert.ok(sent.endsWith(`"sequence":1,"data":${JSON.stringify(data)}}`), sent);
  });
});

Deno.test("outbox: all events of an owner on one operation take one check of it, for denokv takes ten", async () => {
  await onDenoKv(async (w) => {
    const { id: tenant } = await typed(w), outbox = outboxOf(w);
    const operation = w.store.atomic(), check = operation.check.bind(operation);
    let checks = 0;
    operation.check = (...more) => (checks += more.length, check(...more));
    for (let n = 0; n < 12; n++) {
      await outbox.append(operation, { tenant, owner: "order-1", type: "order.paid", data: { n } });
    }
    assert.equal(checks, 1);
    assert.equal((await operation.commit()).ok, true);
  });
});

Deno.test("W1: a commit whose answer was lost on the way is known to be written, and the order has one event", async () => {
  await using store = startKvConnect();
  using kv = await Deno.openKv(store.url);
  const tenant = { id: "ten_01K0000000000000000000000A", partner_id: null } as TenantRow;
  await kv.set(tenantKeys.tenant(tenant.id), tenant);
  await kv.set(eventKeys.eventType(tenant.id, "order.paid"), { name: "order.paid", schema: {} });
  const outbox = makePublic(kv);
  const pay = async () => {
    const order = await kv.get<string>(["order", 1]);
    const operation = kv.atomic().check(order).set(order.key, "paid");
    await outbox.append(operation, { tenant: tenant.id, owner: "order-1", type: "order.paid", data: {} });
    return { operation }; // for a bare one is taken for a promise
  };
  store.conditions.fault = { on: "write", when: "after", count: 1 };
  const written = await pay();
  const { ok } = await within("the commit is answered", outbox.commit(written.operation));
  assert.equal(store.ledger.calls.conflicts, 1, "the client sent it twice");
  assert.ok(ok);

  const late = await pay();
  await kv.set(["order", 1], "open");
  assert.deepEqual(await outbox.commit(late.operation), { ok: false }, "somebody else was faster");
  assert.equal((await Array.fromAsync(kv.list({ prefix: eventKeys.events() }))).length, 1);
});

Deno.test("with unknownTypes: register, a new type is written in the commit of its first event", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), key = eventKeys.eventType("platform", "orders/create");
    const event = { tenant: tenant.id, owner: "o", type: "orders/create", data: {} };
    const refusal = (error: OutboxError) => error.fix.includes('unknownTypes: "register"');
    await assert.rejects(makePublic(w.store).append(w.store.atomic(), event), refusal);

    const outbox = makePublic(w.store, { unknownTypes: "register" });
    await w.store.set(storeKeys.schema(), { version: 9 });
    await assert.rejects(outbox.append(w.store.atomic(), event), { code: "invalid_state" }, "U1");
    await w.store.set(storeKeys.schema(), { version: 10 });
    const operation = w.store.atomic(), late = w.store.atomic();
    await outbox.append(operation, event);
    await outbox.append(operation, event);
    await outbox.append(late, { ...event, owner: "other" });
    assert.equal((await w.store.get(key)).value, null);
    assert.ok((await outbox.commit(operation)).ok);
    assert.equal((await outbox.commit(late)).ok, false, "it would overwrite the type");
    assert.equal((await makePublic(w.store).append(w.store.atomic(), event)).sequence, 3);
  });
});

Deno.test("a tenant's policy unknown_types overrides the option", async () => {
  await onDenoKv(async (w) => {
    const tenant = await typed(w), event = { tenant: tenant.id, owner: "o", type: "order.new", data: {} };
    const setPolicy = (unknown_types: string) =>
      w.store.set(tenantKeys.tenant(tenant.id), { ...tenant, policy: { ...tenant.policy, unknown_types } });
    await setPolicy("refuse");
    const registering = makePublic(w.store, { unknownTypes: "register" });
    await assert.rejects(registering.append(w.store.atomic(), event), /unknown event type/);
    await setPolicy("register");
    const outbox = makePublic(w.store), operation = w.store.atomic();
    await outbox.append(operation, event);
    await outbox.commit(operation);
    assert.notEqual((await w.store.get(eventKeys.eventType("platform", "order.new"))).value, null);
  });
});

Deno.test("F3: the outbox's row among the instances leads no host, so a limited endpoint keeps its sender", () =>
  onDenoKv(async (w) => {
    const hosts = Array.from({ length: 20 }, (_, i) => `host${i}.example.com`);
    for (let i = 0; i < 15; i++) {
      await w.store.set(jobKeys.heartbeat("outbox"), { at: 0, started_at: 0 });
      await w.advance(SECOND_MS);
      assert.ok(hosts.every(w.first.system.lanes.d.leads), `after ${i} s`);
    }
  }));
