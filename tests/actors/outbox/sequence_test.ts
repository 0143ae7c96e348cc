/** Owners: state, event and job are one commit (O1), numbers only go up (O2), bytes are made once (O3). */
import assert from "node:assert/strict";
import { loadEvent } from "../../../lib/store/events/event_store.ts";
import { makeOwners } from "../../../actors/outbox/owner.ts";
import { type Committer, makeCommitter } from "../../../lib/store/commit/committer.ts";
import { ApiError } from "../../../lib/errors.ts";
import type { EventId } from "../../../lib/ids.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { mailKeys } from "../../../lib/store/rows/mail.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { world as ownerWorld } from "../../support/owner_world.ts";
import { events, jobs } from "../../support/rows.ts";
import { type World, world } from "../../support/world.ts";
import { fc } from "../../support/runs.ts";

const sequences = async (w: World): Promise<number[]> => (await events(w.store)).map(({ row }) => row.seq!);

Deno.test("sequence_strictly_increases, O2: per owner across types, and never again after rows are deleted", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const first = await w.append(tenant, [{ type: "order.paid" }, { type: "order.sent" }]);
    assert.deepEqual(first.map((event) => event.sequence), [1, 2]);
    for (const event of first) await w.store.delete(eventKeys.event(event.key));
    const again = await w.append(tenant, 2);
    assert.deepEqual(again.map((event) => event.sequence), [3, 4]);
    const [elsewhere] = await w.append(tenant, 1, "owner", await w.isolate());
    assert.equal(elsewhere!.sequence, 5, "the store knows the last one");
    const other = await w.append(tenant, 1, "another owner");
    assert.deepEqual(other.map((event) => event.sequence), [1]);
  }));

Deno.test("sequence_strictly_increases: whatever commands two isolates run at once", async () => {
  const step = fc.record({
    isolate: fc.integer({ min: 0, max: 1 }),
    events: fc.integer({ min: 0, max: 3 }),
    throws: fc.boolean(),
    id: fc.option(fc.integer({ min: 0, max: 3 }), { nil: undefined }),
    rest: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 25 }), (steps) =>
      world(async (w) => {
        await w.isolate();
        const tenant = await w.tenant();
        const owner: OwnerRef = { kind: "custom", tenant: tenant.id, id: "shared" };
        const state = ownerKeys.ownerState(owner, "count");
        const ids = Array.from({ length: 4 }, () => w.first.ids.next("event"));
        let committed = 0;
        const running = steps.map(async ({ isolate, events, throws, id, rest }) => {
          const run = w.isolates[isolate]!.system.owners.run(owner, async (tx) => {
            const count = await tx.get<number>(state) ?? 0;
            for (let i = 0; i < events; i++) {
              const event = { type: "order.paid", data: { i } };
              await tx.append(i === 0 && id !== undefined ? { ...event, event_id: ids[id]! } : event);
            }
            tx.set(state, count + 1);
            if (throws) throw new ApiError("invalid_state", "Cannot: no.", "Do not.");
          });
          await run.then(() => void committed++, (error) => assert.ok(error instanceof ApiError));
          if (rest) await w.settle();
        });
        await w.done(Promise.all(running));
        const found = (await sequences(w)).sort((a, b) => a - b);
        assert.deepEqual(found, found.map((_, i) => i + 1), "no gap, no number twice");
        assert.equal((await w.store.get(state)).value ?? 0, committed, "O1: each change once");
      })),
    { numRuns: 15 },
  );
});

Deno.test("owners: isolates that write to the same ones in turn meet a conflict at first, and read before they write then", () =>
  ownerWorld(async (w) => {
    let refused = 0;
    const isolate = () => {
      const committer = makeCommitter(w.kv, { maxInFlight: 1 });
      const commit: Committer["commit"] = async (unit) => {
        const settled = await committer.commit(unit);
        if (!settled.ok) refused++;
        return settled;
      };
      return makeOwners({ ...w, committer: { ...committer, commit } });
    };
    const isolates = [isolate(), isolate()];
    for (let i = 0; i < 40; i++) {
      const owner: OwnerRef = { kind: "custom", tenant: w.tenant.id, id: `order-${i >> 1 & 3}` };
      await isolates[i & 1]!.run(owner, (tx) => tx.append({ type: "order.paid", data: {} }));
    }
    assert.ok(refused > 0 && refused <= isolates.length, `${refused} conflicts`);
  }));

Deno.test("O2: a deterministic id seen before spends no number and answers the first event", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const event_id = w.first.ids.next("event") as EventId;
    const [one] = await w.append(tenant, [{ id: event_id }]);
    const [two, three] = await w.append(tenant, [{ id: event_id, data: { other: 1 } }, {}]);
    assert.deepEqual([two!.duplicate, two!.key, two!.sequence], [true, one!.key, 1]);
    assert.equal(three!.sequence, 2);
    await w.settle();
    const [elsewhere] = await w.append(tenant, [{ event_id }], "another owner");
    assert.equal(elsewhere!.duplicate, false, "an id is one owner's own");
  }));

Deno.test("O2: a batch of 100 events with ids of their own is one commit", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const event_ids = Array.from({ length: 100 }, () => w.first.ids.next("event") as EventId);
    const running = [
      ...event_ids.slice(0, 30).map((event_id) => w.append(tenant, [{ event_id, data: {} }])),
      w.append(tenant, event_ids.map((event_id) => ({ event_id, data: {} }))),
    ];
    const all = await w.done(Promise.all(running));
    assert.deepEqual(
      all.at(-1)!.map((event) => event.sequence),
      Array.from({ length: 100 }, (_, i) => i + 1),
    );
  }));

Deno.test("O1: a command that fits a commit alone is not refused for its neighbours", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const big = { data: { text: "x".repeat(500_000) } };
    const running = [
      w.append(tenant, [{ data: { text: "y".repeat(150_000) } }]),
      w.append(tenant, [big]),
      w.append(tenant, [big]),
      w.append(tenant, 1),
    ];
    const all = await w.done(Promise.all(running));
    assert.deepEqual(all.map(([event]) => event!.sequence), [1, 2, 3, 4]);
    await assert.rejects(
      w.append(tenant, [big, big]),
      (error: ApiError) => error.code === "payload_too_large",
    );
  }));

Deno.test("O1: where a store takes few checks a command may read all of its owner's rows and eight others, whatever its neighbours read", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const owner: OwnerRef = { kind: "custom", tenant: tenant.id, id: "owner" };
    const reader = (name: string, others: number) =>
      w.first.system.owners.run(owner, async (tx) => {
        for (let i = 0; i < 150; i++) await tx.get(ownerKeys.ownerState(owner, name, String(i)));
        for (let i = 0; i < others; i++) await tx.get(mailKeys.domainName(tenant.id, `${name}${i}.example`));
        return (await tx.append({ type: "order.paid", data: {} })).sequence;
      });
    const running = [reader("a", 2), reader("b", 8), reader("c", 8)];
    assert.deepEqual(await w.done(Promise.all(running)), [1, 2, 3]);
    assert.equal(w.first.kv.mostChecks, 9, "theirs and the owner's counter");
    await assert.rejects(w.done(reader("d", 9)), /a command reads few rows of others/);
  }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT }));

Deno.test("O2: no command writes the state of another owner, for that one's counter would not tell", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const owner: OwnerRef = { kind: "custom", tenant: tenant.id, id: "owner" };
    const other = ownerKeys.ownerState({ ...owner, id: "other" }, "count");
    await assert.rejects(w.first.system.owners.run(owner, (tx) => tx.set(other, 1)), /by its own turns/);
    await assert.rejects(w.first.system.owners.run(owner, (tx) => tx.delete(other)), /by its own turns/);
  }));

Deno.test("O3: an envelope over one value's size comes back byte for byte", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const url = "https://hooks.example.com/in";
    await w.endpoint(tenant, url);
    const text = "äöü€𝄞".repeat(30_000);
    const [event] = await w.append(tenant, [{ data: { text } }]);
    await w.settle();
    assert.equal(JSON.parse(w.net.to(url)[0]!.body).data.text, text);
    const stored = await loadEvent(w.store, event!.key);
    assert.ok(stored!.body!.length > 60_000 * 5);
    assert.equal(new TextDecoder().decode(stored!.body!), w.net.to(url)[0]!.body);
  }));

Deno.test("O1: events of one commit share a Fanout job row for each tenant", () =>
  world(async (w) => {
    const tenants = [await w.tenant(), await w.tenant(), await w.tenant()];
    const appendAll = () =>
      w.done(Promise.all(tenants.flatMap((tenant) => [w.append(tenant, 2), w.append(tenant, 2, "other")])));
    await appendAll(); // owners and tenants are known from here on
    await w.first.system.flow.pump.stop();
    const before = w.first.kv.commits;
    await appendAll();
    assert.equal(w.first.kv.commits - before, 1);
    const rows = await jobs(w);
    assert.deepEqual(rows.map(({ job }) => job.kind === "fanout" && job.events.length), [4, 4, 4]);
    w.first.system.flow.pump.start();
    await w.settle();
    assert.deepEqual(await jobs(w), []);
  }, { hotHandOff: false }));

Deno.test("O1: a commit that fails leaves neither state, event nor job, and rejects the command", () =>
  world(async (w) => {
    const owner: OwnerRef = { kind: "custom", tenant: (await w.tenant()).id, id: "owner" };
    const count = ownerKeys.ownerState(owner, "count");
    const change = (value: number) =>
      w.done(w.first.system.owners.run(owner, (tx) => {
        tx.set(count, value);
        return tx.append({ type: "order.paid", data: {} });
      }));
    await change(1);
    w.first.kv.beforeCommit = (written) => {
      if (written.some(([family]) => family === "ev")) throw new Error("disk full");
    };
    await assert.rejects(change(2), /disk full/);
    w.first.kv.beforeCommit = null;
    assert.deepEqual([await sequences(w), (await w.store.get(count)).value, await jobs(w)], [[1], 1, []]);
    assert.equal((await change(3)).sequence, 2);
  }));
