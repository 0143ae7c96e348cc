/** An extended turn takes further commits outside a transaction. It keeps the order, the lock and the lease of any turn. */
import assert from "node:assert/strict";
import { TURN_LEASE_MS } from "../../../../actors/outbox/relay/session.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { Rng } from "../../../sim/rng.ts";
import { eventually } from "../../../support/within.ts";
import { HeldTimers } from "./held_timers.ts";
import { drained, emit, numbersOf, outbox, postgres, queueOver } from "./outbox_world.ts";

/** Runs `body` in a turn that has taken one event and was extended. PostgreSQL 13 extends no turn. */
const extended = (body, own?) =>
  outbox(async (w) => {
    const app = await w.open(), session = await w.open(), queue = await queueOver(session, "service");
    await emit(app, "first");
    const taken = await queue.take("next"),
      [{ server_version_num }] = await app.rows("show server_version_num");
    assert.equal(queue.canExtend, Number(server_version_num) >= 140_000);
    if (!queue.canExtend) return;
    await queue.extend();
    await body({ w, app, session, queue, taken });
  }, own);

const waiting = async (app): Promise<number> => (await app.rows("select from pylota.outbox")).length;

Deno.test(
  "extended turn: it takes every event once and in its owner's order, whenever commits become visible",
  postgres,
  extended(async ({ w, app, queue, taken }) => {
    const rng = new Rng(7), sessions = [await w.open(), await w.open()], expected = ["first"];
    // A prepared transaction has its position, and becomes visible after later ones.
    const held: { name: string; owners: string[] }[] = [];
    const finish = async ({ name, owners }): Promise<void> => {
      const commits = rng.chance(0.8);
      await app.run(`${commits ? "commit" : "rollback"} prepared '${name}'`);
      if (commits) expected.push(...owners.map(() => name));
    };
    const take = async (): Promise<void> => {
      taken.push(...await queue.takeNew(100));
      assert.deepEqual(taken.map(({ data }) => JSON.parse(data).name ?? "first").sort(), expected.toSorted());
    };
    for (let i = 0; i < 60; i++) {
      const session = rng.pick(sessions),
        name = `t${i}`,
        end = rng.pick(["commit", "commit", "rollback", "prepare"]);
      const owners = Array(rng.between(1, 3)).fill(end === "prepare" ? null : `order-${rng.int(2)}`);
      await session.run("begin; set local pylota.notify = off");
      for (const [n, owner] of owners.entries()) await emit(session, owner, { name, n: 3 * i + n });
      await session.run(end === "prepare" ? `prepare transaction '${name}'` : end);
      if (end === "commit") expected.push(...owners.map(() => name));
      if (end === "prepare") held.push({ name, owners });
      if (held.length > 0 && rng.chance(0.2)) await finish(held.splice(rng.int(held.length), 1)[0]);
      if (rng.chance(0.4)) await take();
    }
    for (const transaction of held) await finish(transaction);
    await take();
    for (const owner of ["order-0", "order-1"]) {
      const numbers = taken.filter((event) => event.owner === owner).map(({ data }) => JSON.parse(data).n);
      assert.deepEqual(numbers, numbers.toSorted((a, b) => a - b));
    }
    assert.ok(
      taken.some(({ position }, i) => Number(position) < Number(taken[i - 1]?.position)),
      "one came late",
    );
    await queue.keep(taken, [], taken);
    assert.equal(await waiting(app), 0);
  }, { settings: { max_prepared_transactions: "60" } }),
);

Deno.test(
  "extended turn: it takes an event as any turn does, and leaves many or large ones to the next",
  postgres,
  extended(async ({ app, queue }) => {
    await emit(app, null, '{"é": 1.50}', { id: "given" });
    const [event] = await queue.takeNew(2);
    await emit(app, "a");
    await emit(app, "b");
    assert.equal(await queue.takeNew(2), null);
    for (const owner of ["c", "d"]) await emit(app, owner, { text: "x".repeat(400_000) });
    assert.equal(await queue.takeNew(10), null);
    await queue.leave();
    const { size, ...usual } = (await queue.take("next"))[1];
    assert.deepEqual(event, { ...usual, upto: size });
  }),
);

for (const end of ["keep", "leave"]) {
  Deno.test(
    `extended turn: it has the lock and a lease until ${end}`,
    postgres,
    extended(async ({ w, session, queue, taken }) => {
      const other = await queueOver(await w.open(), "service");
      const lease = "select setting from pg_settings where name = 'idle_session_timeout'";
      assert.equal(await other.take("next"), null);
      assert.deepEqual(await session.rows(lease), [{ setting: `${TURN_LEASE_MS}` }]);
      await (end === "keep" ? queue.keep(taken, [], taken) : queue.leave());
      assert.equal((await other.take("next")).length, end === "keep" ? 0 : 1);
      assert.deepEqual(await session.rows(lease), [{ setting: "0" }]);
    }),
  );
}

for (
  const change of [
    "truncate pylota.commits",
    "update pylota.service set id = 'another'",
  ]
) {
  Deno.test(
    `extended turn: it takes and deletes nothing after ${change}`,
    postgres,
    extended(async ({ app, queue, taken }) => {
      await app.run(change);
      await emit(app, "order-1");
      assert.equal(await queue.takeNew(10), null);
      await queue.keep(taken, [], taken);
      assert.equal(await waiting(app), 2);
    }),
  );
}

/** A relay whose time stands still, so that each turn after its first is extended and stays open. */
async function withOpenTurn(w, app) {
  const timers = new HeldTimers(100),
    relay = w.relay({ ports: { ...postgresPorts, timers, clock: () => 0 } });
  for (const n of [1, 2]) {
    await eventually("it sleeps", () => timers.pending.some((ms) => ms > 100 && ms <= 5_000));
    await emit(app, "order-1", { n });
    await w.all(n);
    if (n === 1) await drained(app);
  }
  return relay;
}

Deno.test(
  "extended turn: its events go out at once, and a stop records them under one receipt",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), relay = await withOpenTurn(w, app);
    for (const n of [3, 4]) {
      await emit(app, "order-1", { n });
      await w.all(n);
    }
    await relay.stop();
    assert.deepEqual([await numbersOf(w, "order-1"), await waiting(app)], [[1, 2, 3, 4], 0]);
    const [{ receipts, is_old }] = await app.rows(`select count(distinct receipt) as receipts,
      current_setting('server_version_num')::int < 140000 as is_old from pylota.relayed`);
    assert.equal(receipts, is_old === "t" ? "4" : "2");
  }),
);

Deno.test(
  "extended turn: an event that is refused or held back ends it",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await withOpenTurn(w, app);
    const recorded = (count: number) =>
      eventually(
        `${count} are recorded`,
        async () => (await app.rows("select from pylota.outbox where position is not null")).length === count,
      );
    await emit(app, "order-1", { n: 3 }, { type: "not.registered" });
    await recorded(1);
    await emit(app, "order-2", { n: 4 });
    await w.all(3);
    await emit(app, "order-1", { n: 5 });
    await recorded(2);
    assert.deepEqual(await numbersOf(w, "order-1"), [1, 2]);
  }),
);
