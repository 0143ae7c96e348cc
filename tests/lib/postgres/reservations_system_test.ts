/** `Kv.reserve` in PostgreSQL: instances wait for each other's rows, but never for long, and leave no lock behind. */
import assert from "node:assert/strict";
import { makeOwners } from "../../../actors/outbox/owner.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { realIds, realNow } from "../../../lib/runtime/ports.ts";
import { makeCommitter, type Unit } from "../../../lib/store/commit/committer.ts";
import { MAX_RESERVATIONS, RESERVATION_WAIT_MS } from "../../../lib/store/drivers/postgres/reservations.ts";
import type { Key } from "../../../lib/store/key.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { openStore } from "../../support/deno_store.ts";
import { BadLine } from "../../support/bad_line.ts";
import { world as ownerWorld } from "../../support/owner_world.ts";
import { PgBouncer, whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { type PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually, within } from "../../support/within.ts";

const real = { ignore: whyNoPostgres !== null };
const KEY: Key<number> = ["counter"], OTHER: Key<number> = ["other"];

/** An instance whose monotonic clock stands still, so that no wait ends unless the test says so. */
async function open(url: string) {
  const time = { ms: 0 };
  const { kv } = await openStore(url, {
    ...postgresPorts,
    ids: realIds(),
    now: realNow,
    clock: () => time.ms,
  });
  const reserve = (key: Key<number>) => within("the reservation is decided", kv.reserve!(key));
  return { kv, time, reserve, [Symbol.dispose]: () => kv.close() };
}

const locksIn = async (server: PgServer): Promise<number> =>
  Number(await psql(server.url(), "select count(*) from pg_locks where locktype = 'advisory'"));

const allReleased = (server: PgServer) =>
  eventually("no lock is left", async () => await locksIn(server) === 0);

Deno.test(
  "reservations: the second instance waits for that row alone, and reads what the first wrote",
  real,
  async () => {
    const server = await sharedPostgres();
    using first = await open(server.url()), second = await open(server.url());
    const asked = first.reserve(KEY);
    await Promise.resolve();
    assert.notEqual(first.kv.reserving!(), null);
    const held = (await asked)!;
    assert.deepEqual(held.entry, { key: KEY, value: null, versionstamp: null });
    const waiting = second.reserve(KEY), other = (await second.reserve(OTHER))!;
    await eventually("only new requests count as under way", () => second.kv.reserving!() === null);
    await first.kv.atomic().check(held.entry).set(KEY, 1).commit();
    held.release();
    const next = (await waiting)!;
    assert.equal(next.entry.value, 1);
    assert.deepEqual(next.entry, await second.kv.get(KEY));
    next.release();
    other.release();
    await allReleased(server);
  },
);

Deno.test(
  "reservations: one that is never released delays others once, and stops no write",
  real,
  async () => {
    const server = await sharedPostgres();
    using hanging = await open(server.url()), other = await open(server.url());
    const held = (await hanging.reserve(KEY))!;
    const waiting = other.reserve(KEY);
    other.time.ms += RESERVATION_WAIT_MS;
    assert.equal(await waiting, null);
    assert.equal(await other.reserve(KEY), null, "it does not wait again");
    assert.ok((await other.kv.atomic().check(held.entry).set(KEY, 1).commit()).ok);
    assert.equal((await hanging.kv.atomic().check(held.entry).set(KEY, 2).commit()).ok, false);
    held.release();
    await eventually("it is granted again", () => other.reserve(KEY));
  },
);

Deno.test("reservations: an instance takes a bounded part of the server's lock table", real, async () => {
  const server = await sharedPostgres();
  using instance = await open(server.url());
  const all = await Promise.all(
    Array.from({ length: MAX_RESERVATIONS + 5 }, (_, n) => instance.reserve(["row", n])),
  );
  assert.equal(all.filter((reserved) => reserved === null).length, 5);
  assert.equal(await locksIn(server), MAX_RESERVATIONS);
  for (const reserved of [...all, ...all]) reserved?.release();
  await allReleased(server);
  assert.doesNotMatch(server.log, /you don't own a lock/, "the second release does nothing");
  assert.notEqual(await instance.reserve(KEY), null);
});

Deno.test(
  "reservations: when the server refuses one, all locks go and the store works without",
  real,
  async () => {
    const server = await sharedPostgres();
    await psql(server.url(), "create role webhooks login; grant create on database postgres to webhooks");
    using instance = await open(server.url("postgres", "webhooks"));
    await instance.reserve(OTHER);
    await psql(server.url(), "revoke execute on function pg_try_advisory_lock(int, int) from public");
    assert.equal(await instance.reserve(KEY), null);
    await allReleased(server);
    await instance.kv.atomic().set(KEY, 1).commit();
    assert.equal((await instance.kv.get(KEY)).value, 1);
    await psql(server.url(), "grant execute on function pg_try_advisory_lock(int, int) to public");
    assert.equal(await instance.reserve(KEY), null, "it is suspended");
    instance.time.ms += MINUTE_MS;
    assert.equal((await eventually("it resumes", () => instance.reserve(KEY))).entry.value, 1);
  },
);

for (const how of ["cut", "dead"] as const) {
  Deno.test(`reservations: one whose response is lost leaves no lock (${how})`, real, async () => {
    const server = await sharedPostgres();
    await using line = new BadLine(server.port);
    using instance = await open(line.through(server.url()));
    line.fault = { text: "counter", how };
    assert.equal(await instance.reserve(KEY), null);
    await allReleased(server);
  });
}

Deno.test(
  "reservations: behind a pooler there are none",
  { ignore: real.ignore || whyNoPgBouncer !== null },
  async () => {
    const server = await sharedPostgres();
    await using bouncer = await PgBouncer.start(server, { poolMode: "transaction" });
    using instance = await open(bouncer.url);
    assert.equal(await instance.reserve(KEY), null);
    assert.equal(await locksIn(server), 0);
  },
);

Deno.test(
  "O2: instances that append to the same owners at once leave no gaps, and a current reservation has no conflict",
  real,
  () =>
    ownerWorld(async ({ tenant, now }) => {
      const OWNERS = 20, ROUNDS = 10, server = await sharedPostgres();
      using first = await open(server.url()), second = await open(server.url());
      await first.kv.atomic().set(tenantKeys.tenant(tenant.id), tenant).commit();
      let refused = 0, outdated = 0;
      const instances = [first, second].map(({ kv }) => {
        // The server's scheduler decides whether a statement's snapshot is older than its lock (see `RESERVE`).
        const reserve = kv.reserve!.bind(kv);
        kv.reserve = async <T>(key: Key<T>) => {
          const reserved = await reserve(key);
          if (reserved && reserved.entry.versionstamp !== (await kv.get(key)).versionstamp) outdated++;
          return reserved;
        };
        const committer = makeCommitter(kv, { maxInFlight: 1 });
        const commit = (unit: Unit) =>
          committer.commit(unit).then((settled) => (refused += settled.ok ? 0 : 1, settled));
        return makeOwners({ kv, committer: { ...committer, commit }, now, ids: realIds() });
      });
      const sequences = Array.from({ length: OWNERS }, (): number[] => []);
      const append = async (instance: number, n: number) => {
        const { sequence } = await instances[instance]!.run(
          { kind: "custom", tenant: tenant.id, id: `order-${n}` },
          (tx) => tx.append({ type: "order.paid", data: {} }),
        );
        sequences[n]!.push(sequence);
      };
      for (const instance of [0, 1, 0, 1]) await append(instance, 0); // each meets a stale counter
      assert.equal(refused, 2);
      for (let round = 0; round < ROUNDS; round++) {
        await within(
          "all are appended",
          Promise.all(sequences.flatMap((_, n) => [append(0, n), append(1, n)])),
        );
      }
      assert.equal(refused, 2 + outdated);
      for (const found of sequences) {
        assert.deepEqual(found.toSorted((a, b) => a - b), found.map((_, i) => i + 1));
      }
      await allReleased(server);
    }),
);
