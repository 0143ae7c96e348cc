/** Every kind of copy of an outbox's database, against every kind of service. */
import assert from "node:assert/strict";
import type { Relayer } from "../../../../actors/outbox/relay/claim/origin.ts";
import { inspectOutbox, releaseOutbox } from "../../../../actors/outbox/relay/claim/release.ts";
import { Queue } from "../../../../actors/outbox/relay/queue.ts";
import { RetainedAges } from "../../../../actors/outbox/relay/retained/ages.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { RELEASES } from "../../../support/releases.ts";
import { shownAddress } from "../../../../lib/postgres/address.ts";
import { pgFaultOf } from "../../../../lib/postgres/faults.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { inFolder } from "../../../support/folder.ts";
import { PgServer } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { eventually, runProgram } from "../../../support/within.ts";
import { drained, emit, numbersOf, outbox, postgres, type World } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const PRODUCTION = { service: "production-key", store: "production-store", environment: "Prödüction ✓" };
const STAGING = { service: "staging-key", store: "staging-store", environment: "staging" };
const EMIT = (n) => `select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": ${n}}');`;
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

/** A database with one waiting event, which production has claimed. */
async function production(w: World, sql = installSql({})): Promise<string> {
  await psql(w.server.url(), "create database shop");
  const url = w.server.url("shop");
  await psql(url, sql + EMIT(1));
  assert.equal(await firstTurn(w, url, PRODUCTION), 1);
  return url;
}

async function restored(server: PgServer, database: string, sql: string): Promise<string> {
  await psql(server.url(), `create database ${database}`);
  await psql(server.url(database), sql);
  return server.url(database);
}

async function discard(w: World, url: string) {
  const connection = await w.open(url),
    { isCopy, isRecreated } = await inspectOutbox(connection, shownAddress(url));
  return { isCopy, ...await releaseOutbox(connection, { discard: true, isRecreated }) };
}

Deno.test(
  "outbox copies: only another store in another database or environment takes nothing",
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
        const expected = store && (isCopy || environment) ? "looks_like_copy" : service ? "other_service" : 1;
        assert.equal(
          await firstTurn(w, url, claimant, address),
          expected,
          `${kind}: ${JSON.stringify(claimant)}`,
        );
        await admin.run("delete from pylota.service; insert into pylota.service table claim");
      }
    }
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
  "outbox copies: rows that are loaded into staging's own tables stop its running relay",
  postgres,
  outbox(async (w) => {
    const rows = await dump(
      await production(w),
      "--data-only",
      "--disable-triggers",
      "--exclude-table=pylota.service",
    );
    const app = await w.open(), url = w.server.url();
    await app.run("truncate pylota.ids"); // as after a dump of the schema alone
    w.relay({ relayer: async () => STAGING });
    await app.run("select setval('pylota.places', 100)");
    await emit(app, "order-1", { n: 2 });
    await drained(app);
    await app.run(installSql({}));
    await emit(app, "order-1", { n: 3 });
    await drained(app);
    await psql(url, rows);
    await eventually("it stops", () => w.told()?.fault === "looks_like_copy");
    const { isCopy, discarded, waiting } = await discard(w, url);
    assert.deepEqual({ isCopy, discarded, waiting }, { isCopy: true, discarded: 1, waiting: 0 });
    await emit(app, "order-1", { n: 4 });
    await drained(app);
    assert.deepEqual(await numbersOf(w, "order-1"), [2, 3, 4]);
  }),
);

Deno.test(
  "outbox copies: every later refresh stops staging again, also one that drops nothing",
  postgres,
  outbox(async (w) => {
    const shop = await production(w, await releasedSql(RELEASES["0.14.0"]!) + installSql({}));
    const url = await restored(w.server, "staging", await dump(shop));
    await inFolder(async (folder) => {
      for (const format of ["plain", "custom"]) {
        for (const options of [[], ["--data-only"], ["--inserts"], ["--exclude-table=pylota.service"]]) {
          assert.equal((await discard(w, url)).isCopy, true);
          assert.equal(await firstTurn(w, url, STAGING), 0);
          await psql(shop, EMIT(2));
          const file = `${folder}/dump`;
          await dump(shop, `--format=${format}`, `--file=${file}`, ...options);
          // Both programs report what exists already, and carry on.
          await runProgram(format === "plain" ? "psql" : "pg_restore", [
            `--dbname=${url}`,
            format === "plain" ? `--file=${file}` : file,
          ]);
          assert.notEqual(await psql(url, WAITING), "", `${format} ${options}`);
          assert.equal(await firstTurn(w, url, STAGING), "looks_like_copy", `${format} ${options}`);
        }
      }
    });
  }),
);

Deno.test(
  "outbox copies: discarding keeps only what is certainly the copy's own",
  postgres,
  outbox(async (w) => {
    const shop = await production(w), sql = await dump(shop);
    const schema = await dump(shop, "--schema-only"),
      rows = await dump(shop, "--data-only", "--disable-triggers");
    await psql(shop, `reindex schema concurrently pylota; ${EMIT(1)}`);
    await psql(w.server.url(), "create database clone template shop");
    // A parallel restore may finish all other tables before it loads this one.
    const steps = stepsOf(sql),
      isLate = (step: string): boolean => /^-- (Data for )?Name: commits\b/.test(step);
    const parallel = [...steps.filter((step) => !isLate(step)), ...steps.filter(isLate)].join("");
    const copies = [
      [await restored(w.server, "parallel", parallel), "2"],
      [await restored(w.server, "plain", sql), "2"],
      [await restored(w.server, "atomic", `begin;\n${sql}\ncommit;`), "2"],
      [await restored(w.server, "masked", `${sql}\nupdate pylota.outbox set data = '{"n": 1}';`), "2"],
      [await restored(w.server, "two_steps", schema + rows), ""],
      [w.server.url("clone"), ""],
    ];
    for (const [url, left] of copies) {
      await psql(url!, EMIT(2));
      assert.equal((await discard(w, url!)).isCopy, true, url);
      assert.equal(await psql(url!, WAITING), left, url);
      await psql(url!, EMIT(3));
      assert.equal(await firstTurn(w, url!, STAGING), left ? 2 : 1, url);
    }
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
