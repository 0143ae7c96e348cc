/** A relay brings events from an application's transactions to the service, whatever becomes of servers and relays. */
import assert from "node:assert/strict";
import { realTimers, type Timers } from "../../../../lib/runtime/ports.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { PgBouncer, whyNoPgBouncer } from "../../../support/pgbouncer.ts";
import { eventually, within } from "../../../support/within.ts";
import { emit, outbox, postgres, type World } from "./outbox_world.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { HeldTimers } from "./held_timers.ts";

async function isEmpty(w: World): Promise<void> {
  const app = await w.open();
  await eventually("what was taken is gone", async () => {
    const [row] = await app.rows("select count(*) as rows from pylota.outbox");
    return row!.rows === "0";
  });
}

Deno.test(
  "outbox in PostgreSQL: an event exists if and only if its transaction commits, and its data travels as written",
  postgres,
  outbox(async (w) => {
    w.relay();
    const app = await w.open(), data = '{"b": 1, "a":  42.50, "2": [1e2], "1": "\\u00fc"}';
    await app.run("begin");
    await emit(app, "order-1", { n: 1 });
    await app.run("rollback");
    await app.run("begin");
    await emit(app, "order-1", data);
    await app.run("savepoint one");
    await emit(app, "order-2", { n: 2 });
    await app.run("rollback to one");
    await emit(app, null, { n: 3 });
    await app.run("commit");
    const arrived = (await w.all(2)).sort((a, b) => a.owner < b.owner ? -1 : 1);
    assert.deepEqual(arrived.map(({ owner, sequence }) => [owner, sequence]), [["", null], ["order-1", 1]]);
    assert.ok(arrived[1]!.text.endsWith(`"data":${data}}`), arrived[1]!.text);
    await isEmpty(w);
  }),
);

Deno.test(
  "outbox in PostgreSQL: an event that is refused keeps its reason and holds up its owner alone, until its type is registered",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await emit(app, "order-1", { n: 1 }, { type: "order.sent", tenant: "new_customer" });
    await emit(app, "order-1", { n: 2 }, { tenant: "new_customer" });
    await emit(app, "order-2", { n: 3 }, { tenant: "new_customer" });
    await emit(app, "order-3", String.raw`{"é": 1, "\u00e9": 2}`);
    await emit(app, "order-3", { n: 4 });
    w.relay();
    assert.deepEqual((await w.all(1)).map(({ data }) => data.n), [3]);
    await emit(app, "order-1", { n: 5 }, { tenant: "new_customer" });
    const told = await eventually("people are told", () => w.told()?.refused.count === 2 && w.told());
    assert.deepEqual(told.refused.events.map(({ owner, type, code }) => [owner, type, code]), [
      ["order-1", "order.sent", "invalid_request"],
      ["order-3", "order.paid", "invalid_request"],
    ]);
    assert.match(told.refused.events[0]!.message, /order\.sent/);
    await w.register("order.sent");
    const arrived = (await w.all(4)).filter(({ owner }) => owner === "order-1");
    assert.deepEqual(arrived.map(({ data }) => data.n), [1, 2, 5]);
    await app.run("delete from pylota.outbox where refused_at is not null");
    assert.deepEqual((await w.all(5)).at(-1)!.data.n, 4);
    await isEmpty(w);
  }),
);

Deno.test(
  "outbox in PostgreSQL: more events than a request holds go out, and events that are too large for one together",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), large = "x".repeat(400_000);
    await app.run("begin");
    await app.run(
      `select pylota.emit('customer_42', 'order-' || n % 7, 'order.paid', json_build_object('n', n)) from generate_series(1, 2500) n`,
    );
    for (let n = 0; n < 5; n++) await emit(app, "large", { n, large });
    await app.run("commit");
    w.relay();
    const arrived = await w.all(2_505),
      of = (owner: string) =>
        arrived.filter((event) => event.owner === owner).sort((a, b) => a.sequence! - b.sequence!).map((
          { data },
        ) => data.n);
    assert.deepEqual(of("large"), [0, 1, 2, 3, 4]);
    assert.deepEqual(
      of("order-3"),
      Array.from({ length: 358 }, (_, i) => 3 + 7 * i).filter((n) => n <= 2_500),
    );
  }),
);

Deno.test(
  "outbox in PostgreSQL: an application needs one grant, and a relay those that the file names",
  postgres,
  outbox(async (w) => {
    const admin = await w.open();
    await admin.run(`create role application login; create role relay login;
    grant usage on schema pylota to application;
    grant usage on schema pylota to relay;
    grant select, update, delete on pylota.outbox, pylota.commits to relay;
    grant select on sequence pylota.places to relay;
    grant select, insert, delete on pylota.service, pylota.relayed to relay;
    grant insert on pylota.outbox to relay`);
    const app = await w.open(w.server.url("postgres", "application"));
    w.relay({ url: w.server.url("postgres", "relay") });
    await emit(app, "order-1", {}, { type: "order.sent" });
    await emit(app, "order-2");
    await w.all(1);
    await w.register("order.sent");
    await w.all(2);
    await assert.rejects(app.run("select * from pylota.outbox"), { code: "42501" });
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: an event that was refused can be corrected where it waits, and holds up nobody then",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await w.api.services.eventTypes.put("platform", {
      name: "order.sent",
      description: "",
      schema: { type: "object", required: ["n"] },
      example: { n: 1 },
    });
    const [{ id }] = await emit(app, "order-1", { wrong: 1 }, { type: "order.sent" }) as [{ id: string }];
    await emit(app, "order-1", { n: 2 });
    w.relay();
    const [event] = await eventually(
      "it is refused",
      () => w.told()?.refused.count === 1 && w.told()!.refused.events,
    );
    assert.equal(event!.fix, "Correct the event in the outbox, or drop it.");
    const correct = (what: string) => app.run(`update pylota.outbox set ${what} where id = '${id}'`);
    await assert.rejects(correct("data = '5'"), { code: "22023" });
    await app.run("begin");
    await correct(`data = json_build_object('n', 1, 'more', repeat('x', 400000)), owner = 'order-2'`);
    const [row] = await app.rows("select size from pylota.outbox where id = $1", [id]);
    assert.ok(Number(row!.size) > 400_000, "its size follows");
    await app.run("commit");
    const arrived = await w.all(2);
    assert.deepEqual(arrived.map(({ owner, data }) => [owner, data.n]).sort(), [["order-1", 2], [
      "order-2",
      1,
    ]]);
    await isEmpty(w);
  }),
);

Deno.test(
  "outbox in PostgreSQL: who takes his time to correct an event holds up its owner alone",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), person = await w.open();
    await emit(app, "order-1", { n: 1 }, { type: "order.sent" });
    w.relay();
    await eventually("it is refused", () => w.told()?.refused.count === 1);
    await person.run("begin; select from pylota.outbox for update");
    await eventually("it would be tried again", async () => {
      const [row] = await app.rows("select min(retry_at) < now() as due from pylota.outbox");
      return row!.due === "t";
    });
    await emit(app, "order-2", { n: 2 });
    await w.all(1);
    await person.run("update pylota.outbox set type = 'order.paid'; commit");
    await w.all(2);
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: another service takes no event, until the outbox is released",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), taken: string[] = [], faults: (string | null)[] = [];
    const own = w.relay();
    await emit(app, "order-1", { n: 1 });
    await w.all(1);
    await own.stop();
    w.relay({
      service: "staging",
      send: async (events) => (taken.push(...events), events.map(() => null)),
      tell: async ({ fault }) => void faults.push(fault),
    });
    await emit(app, "order-1", { n: 2 });
    await eventually("it says why it stands still", () => faults.includes("other_service"));
    assert.deepEqual(w.failures, [
      `outbox_failed other_service: OtherService: its events go to the service ${w.api.services.outboxes.service}`,
    ]);
    assert.deepEqual([taken, faults], [[], ["other_service"]]);
    await app.run("delete from pylota.service");
    await eventually("it takes the event", () => taken.length === 1);
    w.relay();
    await eventually("the first service stands still", () => w.told()?.fault === "other_service");
  }),
);

Deno.test(
  "outbox in PostgreSQL: a server that was away is found without a pause of 5 s, and people are told meanwhile",
  postgres,
  outbox(async (w) => {
    const timers = new HeldTimers(5 * SECOND_MS);
    w.relay({ ports: { ...postgresPorts, timers } });
    await emit(await w.open(), "order-1", { n: 1 });
    await w.all(1);
    await eventually("its first turn is over", () => w.works.length > 0);
    await w.server.stop("immediate");
    await eventually("people are told", () => w.told()?.fault === "connection_refused");
    await w.server.go();
    await emit(await w.open(), "order-1", { n: 2 });
    await w.all(2);
    await eventually("people are told", () => w.told()?.fault === null);
    assert.deepEqual(w.works, ["first", "again"]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a relay gives up a connection that falls silent, whatever it waits for",
  postgres,
  outbox(async (w) => {
    let connections = 0;
    const steps = 9, proxy = Deno.listen({ hostname: "127.0.0.1", port: 0 });
    const pass = async (from: Deno.Conn, to: Deno.Conn, most: number) => {
      const bytes = new Uint8Array(65_536);
      for (let n = 0, size; (size = await from.read(bytes)) !== null; n++) {
        for (let at = 0; at < size && n < most;) at += await to.write(bytes.subarray(at, size));
      }
    };
    const serving = (async () => {
      for await (const client of proxy) {
        const server = await Deno.connect({ hostname: "127.0.0.1", port: w.server.port });
        // The first falls silent after its log-in, each later one a step later.
        const most = connections++ < steps ? connections : Infinity;
        pass(client, server, most).catch(() => {}).finally(() => server.close());
        pass(server, client, Infinity).catch(() => {}).finally(() => client.close());
      }
    })();
    const soon: Timers = { ...realTimers, after: (ms, run) => realTimers.after(ms / 30, run) };
    const relay = w.relay({
      url: `postgres://pylota@127.0.0.1:${(proxy.addr as Deno.NetAddr).port}/postgres`,
      ports: { ...postgresPorts, timers: soon },
    });
    await eventually("it tries again after each silence", () => connections > steps);
    await emit(await w.open(), "order-1", { n: 1 });
    await w.all(1);
    await relay.stop();
    proxy.close();
    await serving;
  }),
);

Deno.test(
  "outbox in PostgreSQL: when a relay dies in the middle of a turn another one takes over, and nothing is there twice",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), stuck = Promise.withResolvers<void>(), free = Promise.withResolvers<never>();
    const one = w.relay({ send: () => (stuck.resolve(), free.promise) });
    await emit(app, "order-1", { n: 1 });
    await within("the first relay sends", stuck.promise);
    w.relay();
    await emit(app, "order-1", { n: 2 });
    await app.run(
      "select pg_terminate_backend(pid) from pg_stat_activity where state = 'idle in transaction' and pid <> pg_backend_pid()",
    );
    assert.deepEqual((await w.all(2)).map(({ data }) => data.n), [1, 2]);
    free.reject(new Error("killed"));
    await one.stop();
  }),
);

Deno.test(
  "outbox in PostgreSQL: a service that takes nothing for a while gets all of it later, once",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    let away = 1;
    const send = w.send;
    w.relay({
      send: async (events) => {
        const answer = await send(events);
        if (away-- > 0) throw new Error("the answer is lost");
        return answer;
      },
    });
    await emit(app, "order-1", { n: 1 });
    await emit(app, "order-1", { n: 2 }, { id: "mine" });
    await isEmpty(w);
    assert.deepEqual((await w.arrived()).map(({ data }) => data.n), [1, 2]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a relay works behind PgBouncer in transaction mode",
  { ignore: postgres.ignore || whyNoPgBouncer !== null },
  outbox(async (w) => {
    await using pooler = await PgBouncer.start(w.server);
    const app = await w.open(pooler.url);
    const relays = [w.relay({ url: pooler.url }), w.relay({ url: pooler.url })];
    for (let n = 0; n < 50; n++) await emit(app, `order-${n % 3}`, { n });
    assert.equal((await w.all(50)).length, 50);
    // A relay holds a lock in each turn. The pooler's sessions stay when the relays are gone, and so would their locks.
    for (const relay of relays) {
      await eventually("it finds nothing to do", () => !relay.busy);
      await relay.stop();
    }
    const direct = await w.open();
    const [row] = await direct.rows("select count(*) as locks from pg_locks where locktype = 'advisory'");
    assert.equal(row!.locks, "0", "no lock outlives its transaction");
    assert.deepEqual(w.failures, []);
  }),
);
