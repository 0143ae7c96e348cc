/** Every kind of copy of an outbox's database, against every kind of service. */
import assert from "node:assert/strict";
import type { Relayer } from "../../../../actors/outbox/relay/claim/origin.ts";
import { Queue } from "../../../../actors/outbox/relay/queue.ts";
import { RetainedAges } from "../../../../actors/outbox/relay/retained/ages.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { lastRelease } from "../../../support/releases.ts";
import { shownAddress } from "../../../../lib/postgres/address.ts";
import { pgFaultOf } from "../../../../lib/postgres/faults.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { json, pmail } from "../../../cli/support.ts";
import { inFolder } from "../../../support/folder.ts";
import { PgServer } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { eventually, runProgram } from "../../../support/within.ts";
import { drained, emit, numbersOf, outbox, postgres, type World } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const PRODUCTION = { service: "production-key", store: "production-store", environment: "Prödüction ✓" };
const STAGING = { service: "staging-key", store: "staging-store", environment: "staging" };
const EMIT = (n) => `select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": ${n}}');`;
const COPY = (n) =>
  `insert into pylota.relayed (relayed_at, ordinal, service, receipt, tenant_id, id, tenant, type, data, created_at, size)
  values (now() - interval '1 hour', 1, 'any', 'chain.receipt', 'ten_1', gen_random_uuid(), 'customer_42', 'order.paid',
    '{"n": ${n}}', now(), 400);`;
/** What a relay leaves of an event that it has sent. */
const RELAYED = (n) => `set search_path = pg_catalog; ${COPY(n)}`;
const COPIES = "select string_agg(data ->> 'n', ',' order by relayed_at) from pylota.relayed";
const TRUNCATE = "truncate pylota.outbox, pylota.commits, pylota.relayed, pylota.service, pylota.ids;";
const WAITING = "select string_agg(data ->> 'n', ',' order by place) from pylota.outbox";

/** What a relay's first turn finds: how many events, or its fault. */
async function firstTurn(w: World, url: string, { service, ...relayer }, address = shownAddress(url)) {
  const connection = await w.open(url),
    clocks = { ages: new RetainedAges(postgresPorts.clock), now: postgresPorts.now };
  try {
    const queue = await Queue.over(connection, service, clocks, {
      address,
      relayer: async () => relayer as Relayer,
    });
    const events = await eventually("the last session has left", () => queue.take("next"));
    await queue.leave();
    return events.length;
  } catch (error) {
    await connection.run("rollback");
    return pgFaultOf(error);
  } finally {
    connection.close();
  }
}

async function dump(url: string, ...options: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram("pg_dump", [...options, url]);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** A dump's schema, and then each table's rows, each key and each trigger. */
const stepsOf = (sql: string): string[] =>
  sql.replace(/^\\(un)?restrict .*$/gm, "").split(
    /^(?=-- (?:Data for )?Name: .*Type: (?:TABLE DATA|CONSTRAINT|TRIGGER);)/m,
  );

/** A database with one waiting event and one copy, which production has claimed. */
async function production(w: World, sql = installSql({})): Promise<string> {
  await psql(w.server.url(), "create database shop");
  const url = w.server.url("shop");
  await psql(url, sql + EMIT(1) + RELAYED(0));
  assert.equal(await firstTurn(w, url, PRODUCTION), 1);
  return url;
}

async function restored(server: PgServer, database: string, sql: string): Promise<string> {
  await psql(server.url(), `create database ${database}`);
  await psql(server.url(database), sql);
  return server.url(database);
}

const release = (url: string, ...options: string[]) =>
  json({}, ["outbox", "release", "--postgres", url, ...options]);

async function refusal(url: string, ...options: string[]): Promise<string> {
  const { stderr } = await pmail({}, "outbox", "release", "--postgres", url, "--json", ...options);
  return JSON.parse(stderr).error.code;
}

Deno.test(
  "outbox copies: a claim is continued only by its store, or by its environment on the same server",
  postgres,
  outbox(async (w) => {
    const shop = await production(w), sql = await dump(shop);
    await using snapshot = await w.server.standby();
    await snapshot.promote();
    await using other = await PgServer.start();
    await psql(w.server.url(), "create database clone template shop");
    const places = [
      { kind: "the original", url: shop, isCopy: false },
      { kind: "the original through a proxy", url: shop, address: "proxy:6432/shop", isCopy: false },
      { kind: "a dump on the same server", url: await restored(w.server, "copy", sql), isCopy: true },
      {
        kind: "a dump under the same name",
        url: await restored(other, "shop", sql),
        address: shownAddress(shop),
        isCopy: true,
      },
      { kind: "a template's clone", url: w.server.url("clone"), isCopy: true },
      { kind: "a snapshot", url: snapshot.url("shop"), isCopy: true },
      { kind: "the original after a restart", url: shop, isCopy: false, restarts: true },
    ];
    for (const { kind, url, address, isCopy, restarts } of places) {
      if (restarts) await w.server.stop().then(() => w.server.go());
      const admin = await w.open(url);
      await admin.run("create temp table claim as table pylota.service");
      for (let bits = 0; bits < 8; bits++) {
        const [service, store, environment] = [1, 2, 4].map((bit) => (bits & bit) !== 0);
        const claimant = {
          service: (service ? STAGING : PRODUCTION).service,
          store: (store ? STAGING : PRODUCTION).store,
          environment: (environment ? STAGING : PRODUCTION).environment,
        };
        const isRefused = store ? isCopy || restarts || environment : isCopy && environment;
        const expected = isRefused ? "looks_like_copy" : service ? "other_service" : 1;
        assert.equal(
          await firstTurn(w, url, claimant, address),
          expected,
          `${kind}: ${JSON.stringify(claimant)}`,
        );
        await admin.run("delete from pylota.service; insert into pylota.service table claim");
      }
    }

    // The snapshot has production's ids, so only the server's start tells their rows apart.
    const staging = snapshot.url("shop");
    await psql(staging, EMIT(2));
    assert.equal((await release(staging, "--discard")).discarded, 1);
    assert.deepEqual([await psql(staging, WAITING), await psql(staging, COPIES)], ["2", ""]);
    assert.equal(await firstTurn(w, staging, STAGING), 1);
    await psql(staging, await dump(shop, "--data-only", "--disable-triggers", "--table=pylota.outbox"));
    for (const _ of ["before its restart", "after it"]) {
      assert.equal(await firstTurn(w, staging, STAGING), "looks_like_copy");
      await snapshot.stop().then(() => snapshot.go());
    }

    // No relay has recorded the original's restart, so a snapshot at its address would look the same.
    assert.equal(await refusal(shop, "--yes"), "choice_needed");
    assert.equal(await refusal(shop, "--discard"), "not_a_copy");
    // An event from a start that no relay has seen is still the outbox's own.
    await psql(shop, EMIT(3));
    await w.server.stop().then(() => w.server.go());
    assert.equal(await firstTurn(w, shop, PRODUCTION), 2);
  }, {}),
);

Deno.test(
  "outbox copies: a move, a new name and a new store resume one after the other",
  postgres,
  outbox(async (w) => {
    const moved = await restored(w.server, "moved", await dump(await production(w)));
    const renamed = { ...PRODUCTION, environment: "live" }, replaced = { ...renamed, store: "new-store" };
    for (const service of [PRODUCTION, renamed, replaced]) {
      assert.equal(await firstTurn(w, moved, service), 1);
    }
    const again = await restored(w.server, "again", await dump(moved));
    assert.equal(await firstTurn(w, again, renamed), "looks_like_copy");
    assert.equal(await firstTurn(w, again, replaced), 1);
  }),
);

Deno.test(
  "outbox copies: the relay resumes after pg_upgrade",
  postgres,
  outbox(async (w) => {
    await production(w);
    await psql(w.server.url(), "drop schema pylota cascade");
    await using target = await w.server.upgrade();
    await psql(target.url("shop"), EMIT(2));
    assert.equal(await firstTurn(w, target.url("shop"), PRODUCTION), 2);
  }, {}),
);

Deno.test(
  "outbox copies: a relay that runs during a restore takes nothing after any of its steps",
  postgres,
  outbox(async (w) => {
    const steps = stepsOf(await dump(await production(w)));
    assert.ok(steps.length > 10);
    const url = await restored(w.server, "copy", steps.shift()!), found = new Set();
    for (const step of steps) {
      found.add(await firstTurn(w, url, { ...PRODUCTION, store: STAGING.store }));
      await psql(url, step);
    }
    assert.deepEqual([...found], ["not_installed", "looks_like_copy"]);
  }),
);

Deno.test(
  "outbox copies: a running relay neither sends nor deletes rows that are loaded into its tables",
  postgres,
  outbox(async (w) => {
    const shop = await production(w), url = w.server.url(), app = await w.open();
    const rowsOf = (...tables: string[]): Promise<string> =>
      dump(shop, "--data-only", "--disable-triggers", ...tables.map((table) => `--table=pylota.${table}`));
    const clocks = { ages: new RetainedAges(postgresPorts.clock), now: postgresPorts.now };
    const source = { address: shownAddress(url), relayer: async () => STAGING };
    const events = await rowsOf("outbox"), copies = await rowsOf("relayed");
    const committed = `${events} insert into pylota.commits values (nextval('pylota.places'), 1);`;
    const inTurn = (queue: Queue, work: () => Promise<unknown>) => queue.take("none").then(work);
    const cases: [string, string, (queue: Queue, load: () => Promise<string>) => Promise<unknown>][] = [
      ["a new event", committed, (_, load) => load()],
      [
        "a refused event",
        `${events} update pylota.outbox set position = 1, retry_at = now();`,
        async (queue, load) => {
          await load();
          assert.deepEqual(await queue.take("due").catch(pgFaultOf), "looks_like_copy");
        },
      ],
      ["an event without its commit", events, (queue, load) => load().then(() => queue.state())],
      ["an old copy", copies, (queue, load) => load().then(() => inTurn(queue, () => queue.expire(0, true)))],
      ["a lost copy", copies, (queue, load) => load().then(() => inTurn(queue, () => queue.requeue([], [])))],
      ["an event in an extended turn", committed, async (queue, load) => {
        await inTurn(queue, () => queue.extend());
        await load();
        assert.equal(await queue.takeNew(10), null);
        await queue.leave();
      }],
    ];
    await app.run("select setval('pylota.places', 100)");
    for (const [what, rows, meet] of cases) {
      const session = await w.open(), queue = await Queue.over(session, STAGING.service, clocks, source);
      await eventually("the last session has left", () => queue.take("next"));
      await queue.leave();
      await meet(queue, () => psql(url, rows));
      if (what !== "a refused event") {
        assert.equal(await queue.take("next").catch(pgFaultOf), "looks_like_copy", what);
      }
      session.close();
      assert.equal(await psql(url, WAITING) + await psql(url, COPIES), rows === copies ? "0" : "1", what);
      await release(url, "--discard");
      await app.run("delete from pylota.commits");
    }
  }),
);

Deno.test(
  "outbox copies: however a copy was made, nothing is taken, and --discard keeps exactly its own rows",
  postgres,
  outbox(async (w) => {
    const shop = await production(w), url = w.server.url("staging");
    await restored(w.server, "installed", installSql({}) + "select setval('pylota.places', 100);");
    await restored(w.server, "older", await releasedSql(lastRelease([])) + EMIT(1) + COPY(0));
    const admin = await w.open();
    await inFolder(async (folder) => {
      const archive = `${folder}/dump`;
      const load = async (from: string, ...options: string[]): Promise<void> => {
        await dump(from, "--format=custom", `--file=${archive}`, ...options);
        // It reports what exists already, and carries on.
        await runProgram("pg_restore", [`--dbname=${url}`, "--jobs=3", "--disable-triggers", archive]);
      };
      const rows = () => load(shop, "--data-only");
      const copies: [kind: string, template: string, make: () => Promise<unknown>][] = [
        ["a parallel restore", "template0", () => load(shop)],
        ["a dump on top of the tables", "installed", async () => {
          await runProgram("psql", [
            url,
            `--file=${await dump(shop, `--file=${archive}`).then(() => archive)}`,
          ]);
        }],
        ["a data-only dump", "installed", rows],
        ["a data-only dump after a truncation", "installed", () => psql(url, TRUNCATE).then(rows)],
        ["single tables", "installed", () => load(shop, "--data-only", "-t", "pylota.(outbox|relayed)")],
        ["the rows of version 6", "installed", () => load(w.server.url("older"), "--data-only")],
        ["a template's clone", "shop", async () => {}],
        ["a dump of a released outbox", "template0", () => release(shop, "--yes").then(() => load(shop))],
        ["a clone of an outbox without a claim", "shop", async () => {}],
      ];
      for (const [kind, template, make] of copies) {
        await admin.run("drop database if exists staging with (force)");
        await admin.run(`create database staging template ${template}`);
        if (template === "installed") assert.equal(await firstTurn(w, url, STAGING), 0);
        await make();
        await psql(url, EMIT(2) + RELAYED(3));
        assert.equal(await firstTurn(w, url, STAGING), "looks_like_copy", kind);
        assert.equal(await refusal(url, "--yes"), "choice_needed", kind);
        assert.equal((await release(url, "--discard")).discarded, 1, kind);
        assert.deepEqual([await psql(url, WAITING), await psql(url, COPIES)], ["2", "3"], kind);
        assert.equal(await firstTurn(w, url, STAGING), 1, kind);
      }
    });
  }),
);

Deno.test(
  "outbox copies: --keep sends a copy's events in order, also those that came without their commits",
  postgres,
  outbox(async (w) => {
    const shop = await production(w), url = w.server.url(), app = await w.open();
    await psql(shop, EMIT(2));
    await psql(url, await dump(shop, "--data-only", "--disable-triggers", "--table=pylota.(outbox|relayed)"));
    await app.run("select setval('pylota.places', 100)");
    await emit(app, "order-1", { n: 3 });
    assert.equal(await firstTurn(w, url, STAGING), "looks_like_copy");
    assert.equal((await pmail({}, "outbox", "release", "--keep", "--discard", "--postgres", url)).code, 2);
    const { waiting, relayed } = await release(url, "--keep");
    assert.deepEqual([waiting, relayed], [3, 1]);
    w.relay();
    await drained(app);
    assert.deepEqual(await numbersOf(w, "order-1"), [1, 2, 3]);
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox copies: the rows of version 6 are the upgraded database's own, unless it is a copy",
  postgres,
  outbox(async (w) => {
    const shop = await production(w, await releasedSql(lastRelease([])));
    for (const name of ["staging", "unchanged"]) {
      await psql(w.server.url(), `create database ${name} template shop`);
    }
    const staging = w.server.url("staging"), unchanged = w.server.url("unchanged");
    for (const url of [shop, staging]) await psql(url, installSql({}) + EMIT(2));
    const moved = await restored(w.server, "moved", await dump(shop));
    for (const url of [shop, moved]) assert.equal(await firstTurn(w, url, PRODUCTION), 2, url);
    for (const [url, left] of [[staging, "2"], [unchanged, ""]] as const) {
      assert.equal(await firstTurn(w, url, STAGING), "looks_like_copy");
      await release(url, "--discard");
      assert.deepEqual([await psql(url, WAITING), await psql(url, COPIES)], [left, ""]);
    }
    // Rows that have moved with a claim stay the outbox's own without it.
    await release(moved, "--yes");
    assert.equal(await firstTurn(w, moved, STAGING), 2);
  }),
);

Deno.test(
  "outbox copies: a running relay notices a dump that is loaded into version 6, and so does the upgrade",
  postgres,
  outbox(async (w) => {
    const sql = await releasedSql(lastRelease([])), shop = await production(w, sql);
    const rows = await dump(
      shop,
      "--data-only",
      "--disable-triggers",
      "--exclude-table=pylota.(service|places)",
    );
    const clocks = { ages: new RetainedAges(postgresPorts.clock), now: postgresPorts.now };
    const inTurn = (queue, work) => queue.take("none").then(work);
    const cases = {
      turn: (_, load) => load(),
      state: (queue, load) => load().then(() => queue.state()),
      expiry: (queue, load) => load().then(() => inTurn(queue, () => queue.expire(0, true))),
      async extension(queue, load) {
        await inTurn(queue, () => queue.extend());
        await load();
        assert.equal(await queue.takeNew(10), null);
        await queue.leave();
      },
    };
    for (const [name, meet] of Object.entries(cases)) {
      const url = await restored(w.server, name, sql), session = await w.open(url);
      const source = { address: shownAddress(url), relayer: async () => STAGING };
      const queue = await Queue.over(session, STAGING.service, clocks, source);
      await inTurn(queue, () => queue.leave());
      await meet(queue, () => psql(url, `${rows} select setval('pylota.places', 100);`));
      const found = await queue.take(name === "state" ? "none" : "next").catch(pgFaultOf);
      assert.equal(found, "looks_like_copy", name);
      session.close();
      if (name === "turn") await psql(url, installSql({}));
      assert.equal(await firstTurn(w, url, STAGING), "looks_like_copy", name);
      assert.equal(await psql(url, COPIES), "0", name);
      assert.equal(await refusal(url, "--yes"), "choice_needed", name);
      assert.equal((await release(url, "--discard")).discarded, 1, name);
      assert.equal(await firstTurn(w, url, STAGING), 0, name);
    }

    const loaded = await restored(w.server, "loaded", sql),
      staging = await restored(w.server, "staging", await dump(shop));
    assert.equal(await firstTurn(w, loaded, STAGING), 0);
    await psql(loaded, rows);
    assert.match(
      (await pmail({}, "outbox", "release", "--postgres", loaded)).stderr,
      /includes the events that were emitted here/,
    );
    await psql(staging, EMIT(2));
    await release(staging, "--discard");
    assert.deepEqual([await psql(staging, WAITING), await psql(staging, COPIES)], ["2", ""]);

    // A move brings both ids, as logical replication does, and resumes also where they cannot be read.
    const whole = await dump(shop), grants = sql.match(/(?<=^--.*)grant .* to relay;$/gm).join("");
    const moved = await restored(
      w.server,
      "moved",
      `${whole} insert into pylota.ids values (gen_random_uuid());`,
    );
    assert.equal(await firstTurn(w, moved, PRODUCTION), 1);
    await psql(moved, `create role relay login; ${grants} revoke select on pylota.ids from public;`);
    assert.equal(await firstTurn(w, w.server.url("moved", "relay"), PRODUCTION), 1);
  }),
);

Deno.test(
  "outbox copies: a move without privileges resumes with the documented grants, also where the cluster's id is hidden",
  postgres,
  outbox(async (w) => {
    const grants = installSql({}).match(/(?<=^--.*)grant .* to relay;$/gm)!.join("");
    const sql = await dump(await production(w), "--no-privileges");
    await restored(
      w.server,
      "moved",
      `${sql} create role relay login; ${grants}
      revoke execute on function pg_catalog.pg_control_system() from public;`,
    );
    const url = w.server.url("moved", "relay");
    assert.equal(await firstTurn(w, url, { ...PRODUCTION, store: STAGING.store }), "looks_like_copy");
    assert.equal(await firstTurn(w, url, PRODUCTION), 1);
    assert.equal(await firstTurn(w, url, { ...PRODUCTION, store: "new-store" }), 1);
  }),
);
