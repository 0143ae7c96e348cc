/** Retention: which rows are deleted, when, and which stay. */
import assert from "node:assert/strict";
import { deleteEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import type { Appended } from "../../../../actors/outbox/owner.ts";
import { appendPlatformEvent } from "../../../../actors/outbox/platform/platform_event.ts";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import type { GivenId } from "../../../../lib/ids.ts";
import { readJson } from "../../../../lib/json/json.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../../../lib/store/rows/owners.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { issue } from "../../../lib/http/mutual_tls/certificates.ts";
import { noise } from "../../../support/payloads.ts";
import { allAttempts, attempts, stateOf } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { fullSizeTest } from "../../../support/sizes.ts";

const URL = "https://hooks.example.com/in";
const days = (events_days: number) => ({ retention: { events_days } });

/** How many rows of events and deliveries the store has, by family. */
async function families(w: World): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  for await (const { key } of w.store.list({ prefix: [] })) {
    const family = String(key[0]);
    if (/^(ev$|ev_|pair|attempt)/.test(family)) counts[family] = (counts[family] ?? 0) + 1;
  }
  return counts;
}

const sweep = (w: World) => w.done(retain(w.first.system));

Deno.test("retention: what is old leaves within ten minutes of sweeps", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    await w.append(tenant);
    const emitted = {
      type: "order.paid",
      data: {},
      id: w.first.ids.next("event"),
      event_id: "paid" as GivenId,
    };
    await w.done(
      w.first.system.owners.run(
        { kind: "custom", tenant: tenant.id, id: "order" },
        (tx) => tx.append(emitted),
      ),
    );
    await w.jump(DAY_MS + MINUTE_MS);
    for (let minute = 0; minute < 10; minute++) {
      await w.done(w.first.system.sweep());
      await w.jump(MINUTE_MS);
    }
    assert.deepEqual(await families(w), {});
  }));

Deno.test("retention: an event leaves with every row it was written with, and not a moment before its day", () =>
  world(async (w) => {
    const tenant = await w.tenant(await w.partner(), days(2));
    const event_id = "paid-1" as GivenId;
    const [appended] = await w.append(tenant, [{ event_id, data: { text: noise(100_000) } }]);
    await w.append(tenant, [{ event_id }], ""); // without an owner
    const mailbox: OwnerRef = { kind: "mailbox", tenant: tenant.id, id: w.first.ids.next("identity") };
    const message = w.first.ids.next("message");
    const data = { message_id: message, recipient: "a@example.com", smtp_code: 250 };
    await w.done(
      w.first.system.owners.run(mailbox, (tx) => tx.append({ type: "message.delivered", data, message })),
    );
    const joined = { type: "member.joined", data: {}, event_id };
    await w.done(appendPlatformEvent(w.first.system, tenant.id, joined));
    assert.deepEqual(await families(w), {
      ev: 4,
      ev_alias: 3,
      ev_chunk: 2,
      ev_given: 3,
      ev_message: 1,
      ev_partner: 4,
      ev_tenant: 4,
    });
    w.time.now = appended!.occurred_at + 2 * DAY_MS;
    await sweep(w);
    assert.equal((await families(w)).ev, 4);
    await w.jump(HOUR_MS + 1);
    await sweep(w);
    assert.deepEqual(await families(w), {});
  }));

Deno.test("retention: an event leaves with the row of the message it carries, however its JSON is written", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    const mailbox: OwnerRef = { kind: "mailbox", tenant: tenant.id, id: w.first.ids.next("identity") };
    const id = w.first.ids.next("message");
    const large = "x".repeat(100_000);
    const written = [
      `{"message_id":"${id}"}`,
      `{ "message_id" : "${id}", "kind": "code"}`,
      `{\n\t"message\\u005fid":\r\n"\\u006d${id.slice(1)}" }`,
      `{"address_hint": "a", "source_message_id": "${id}"}`,
      `{"text": "${large}", "message": {"subject": "{\\"id\\":\\"msg_0\\"}", "id": "${id}"}}`,
    ];
    for (const text of written) {
      const data = readJson(text);
      await w.done(
        w.first.system.owners.run(mailbox, (tx) => tx.append({ type: "message.sent", data, message: id })),
      );
    }
    assert.equal((await families(w)).ev_message, written.length);
    await w.jump(DAY_MS + HOUR_MS);
    await sweep(w);
    assert.deepEqual(await families(w), {});
  }));

Deno.test("retention: each tenant's own days; platform events without a tenant leave after 30", () =>
  world(async (w) => {
    const [short, long] = [await w.tenant(null, days(1)), await w.tenant(null, days(60))];
    await w.append(short);
    const [kept] = await w.append(long);
    await w.settle(); // fanned out before there is an endpoint: one of the same millisecond would get them, too
    const { id } = await w.endpoint(null, URL);
    await w.done(w.first.system.deliveries.test(id));
    await w.jump(29 * DAY_MS);
    await sweep(w);
    assert.deepEqual(await families(w), { attempt: 1, ev: 2, ev_platform: 1, ev_tenant: 1, pair: 1 });
    await w.jump(3 * DAY_MS);
    await sweep(w);
    assert.deepEqual(await families(w), { ev: 1, ev_tenant: 1 });
    assert.notEqual((await w.store.get(eventKeys.event(kept!.key))).value, null);
  }));

Deno.test("retention: the attempts and the state of a delivery leave a day after their event", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    const { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
    await w.append(tenant);
    await w.advance(MINUTE_MS);
    assert.equal((await attempts(w, id)).length, 2);
    await w.jump(DAY_MS + HOUR_MS);
    await sweep(w);
    assert.deepEqual(await families(w), { attempt: 2, pair: 1 });
    await w.jump(DAY_MS);
    await sweep(w);
    assert.deepEqual(await families(w), {});
  }));

Deno.test("retention: a first success without a state row leaves like any delivery; a replayed one leaves with its state", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(2));
    const { id } = await w.endpoint(tenant, URL);
    const made = await w.append(tenant, 60);
    await w.settle();
    await w.done(w.first.system.resender.replay(id, { event_ids: [made[7]!.id] }));
    await w.jump(2 * DAY_MS + HOUR_MS);
    const [kept] = await w.append(tenant);
    await sweep(w);
    const { attempt, ...others } = await families(w);
    assert.deepEqual([others, (await attempts(w, id)).length], [{ ev: 1, ev_tenant: 1, pair: 1 }, 62]);
    assert.ok(attempt! < 62, `${attempt} rows: first attempts share some`);
    await w.jump(DAY_MS);
    await sweep(w);
    await w.jump(HOUR_MS + 1);
    await sweep(w); // a row that attempts share leaves once none of them has a state row
    assert.deepEqual(await families(w), { attempt: 1, ev: 1, ev_tenant: 1 });
    assert.deepEqual((await attempts(w, id)).map(({ event }) => event), [kept!.key]);
  }));

for (const n of [1, 3]) { // a row of its own, or a block
  Deno.test(`retention: attempts of a delivery that still waits stay with it, its first success too, one of ${n}`, () =>
    world(async (w) => {
      const tenant = await w.tenant(null, days(1));
      const { id } = await w.endpoint(tenant, URL);
      const [event] = await w.append(tenant, n);
      await w.settle();
      w.net.at(URL, 500);
      await w.jump(DAY_MS - HOUR_MS);
      await w.done(w.first.system.resender.replay(id, { event_ids: [event!.id] }));
      for (let i = 0; i < 3; i++) await w.jump(10 * HOUR_MS);
      await sweep(w);
      const open = await stateOf(w, id, event!.key);
      assert.equal(open!.status, "failed");
      const its = async () => (await attempts(w, id)).filter((row) => row.event === event!.key);
      assert.deepEqual((await its()).map((row) => row.id), open!.ids);
      for (let i = 0; i < 10; i++) await w.jump(DAY_MS);
      await sweep(w);
      await w.jump(HOUR_MS);
      await sweep(w);
      assert.deepEqual(await families(w), {}, "and leave with it");
    }));
}

Deno.test("retention: a paused delivery whose event leaves ends dead with event_unavailable", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    const { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    const [event] = await w.append(tenant);
    for (let i = 0; i < 9; i++) await w.jump(13 * HOUR_MS);
    const tried = (await attempts(w, id)).length;
    assert.ok(tried > 5 && tried < 13);
    const site = await siteOf(w),
      pause = (paused: boolean) => site.ok("PATCH", `/v1/webhooks/${id}`, { paused });
    await pause(true);
    await sweep(w);
    await pause(false);
    assert.equal((await families(w)).ev, undefined);
    const open = await stateOf(w, id, event!.key);
    assert.equal(open?.status, "failed", "an open delivery waits for its last attempt");
    await w.jump(DAY_MS);
    const last = (await attempts(w, id)).at(-1)!;
    assert.deepEqual([last.status, last.error, last.attempt], ["dead", "event_unavailable", tried + 1]);
    assert.equal(w.net.to(URL).length, tried);
    await sweep(w);
    assert.deepEqual(await families(w), {}, "terminal, and its event is long gone");
  }));

Deno.test("sequence_strictly_increases: also after every row of the owner's events was deleted (O2)", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    const before = await w.append(tenant, 3);
    await w.jump(2 * DAY_MS);
    await sweep(w);
    assert.deepEqual(await families(w), {});
    const again = await w.isolate(); // nothing cached
    const after: Appended[] = await w.done(w.append(tenant, 2, "owner", again));
    const sequences = [...before, ...after].map((event) => event.sequence);
    assert.deepEqual(sequences, [1, 2, 3, 4, 5]);
  }));

Deno.test("retention: a deleted endpoint's log stays readable until it leaves, and the endpoint with it", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(3));
    const { id } = await w.endpoint(tenant, URL, { tls: { ca: issue("root").cert } });
    await w.append(tenant);
    await w.settle();
    await w.done(deleteEndpoint(w.first.system, id, null));
    await w.jump(3 * DAY_MS + HOUR_MS);
    await sweep(w);
    assert.equal((await attempts(w, id)).length, 1);
    await w.jump(DAY_MS);
    await sweep(w);
    assert.equal((await attempts(w, id)).length, 0);
    for (const key of [endpointKeys.endpoint(id), endpointKeys.health(id), endpointKeys.certificates(id)]) {
      assert.equal((await w.store.get(key)).value, null);
    }
  }));

fullSizeTest(
  "retention: goes on where it stopped, in bounded commits, and is done with each row once",
  () =>
    world(async (w) => {
      const tenants = [
        await w.tenant(null, days(1)),
        await w.tenant(null, days(1)),
        await w.tenant(null, days(1)),
      ];
      for (const tenant of [...tenants, ...tenants]) await w.append(tenant, 300);
      await w.jump(2 * DAY_MS);
      let most = 0;
      w.first.kv.beforeCommit = (touched) => void (most = Math.max(most, touched.length));
      const oneStep = { pace: async () => Infinity, checkpoint: () => false };
      const { committer, directory } = w.first.system,
        d = { kv: w.first.kv, committer, directory, now: w.now };
      const deleted: number[] = [];
      for (let count = -1; count !== 0;) deleted.push(count = (await w.done(retain(d, oneStep))).deleted);
      w.first.kv.beforeCommit = null;
      assert.deepEqual(await families(w), {});
      // Each tenant has 600 events and two index rows.
      assert.deepEqual(deleted, [602, 602, 602, 0]);
      assert.ok(most <= 401, `${most} rows in a commit`);
    }),
);

Deno.test("retention: two instances never run the same pass: the later one stops", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, days(1));
    for (let i = 0; i < 3; i++) await w.append(tenant, 300);
    await w.jump(2 * DAY_MS);
    const other = await w.isolate();
    const both = [w.first, other].map(({ kv, system: { committer, directory } }) =>
      retain({ kv, committer, directory, now: w.now })
    );
    const [one, two] = (await w.done(Promise.all(both))).map(({ deleted }) => deleted);
    assert.ok(Math.min(one!, two!) === 0 && Math.max(one!, two!) === 903, `${one} and ${two}`);
    assert.deepEqual(await families(w), {});
  }));

Deno.test("retention: a sweep between two passes reads one row, and a pass that finds nothing old reads under thirteen", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.endpoint(tenant, URL);
    for (let i = 0; i < 5; i++) await w.append(tenant, 60);
    await w.advance(5 * SECOND_MS);
    const { committer, directory } = w.first.system, d = { kv: w.first.kv, committer, directory, now: w.now };
    const reads = async () => {
      const before = w.first.kv.reads;
      await w.done(retain(d));
      return w.first.kv.reads - before;
    };
    assert.ok(await reads() < 13, "a pass that finds nothing old");
    assert.equal(await reads(), 1, "not due");
    assert.equal((await allAttempts(w)).length, 300);
  }));
