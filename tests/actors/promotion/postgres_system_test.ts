/** Which stores in PostgreSQL are held, with the server's own tools. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { HOUR_MS } from "../../../lib/limits.ts";
import { OUTBOX_SQL } from "../../../migrations/outbox/sql.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Json } from "../../e2e/process/support/api.ts";
import { openStore } from "../../support/deno_store.ts";
import { PgServer, PSQL, whyNoPostgres } from "../../support/postgres.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { Site } from "./support.ts";

const postgres = { ignore: whyNoPostgres !== null };

async function loadDump(from: string, to: string): Promise<void> {
  const script = '"$0/pg_dump" --format=custom "$1" | "$0/pg_restore" --clean --if-exists --dbname="$2"';
  const { code, stderr } = await runProgram("sh", ["-euc", script, dirname(PSQL), from, to]);
  assert.equal(code, 0, stderr);
}

/** The server may have been away, so the request is repeated with its id. @returns the event's sequence */
const sendSurely = (site: Site, n: string): Promise<number> =>
  eventually(`${n} is accepted`, async () => {
    const event = { tenant: "shop", type: "order.paid", data: { n }, owner: "cart", event_id: n };
    return (await site.call("POST", "/events", event)).body.event?.sequence;
  });

Deno.test(
  "H1: a dump in another database and a template's clone are held, and the original goes on",
  postgres,
  async () => {
    const server = await sharedPostgres();
    await using site = await Site.open({ PM_STORE: server.url() });
    await site.running.stop();
    await psql(server.url("template1"), "create database dumped");
    await psql(server.url("template1"), "create database cloned template postgres");
    await loadDump(server.url(), server.url("dumped"));
    await server.stop("immediate");
    await server.go();
    const cases = [
      [server.url("dumped"), "other_database"],
      [server.url("cloned"), "other_database"],
      [server.url("dumped"), "other_database"],
      [server.url().replace("127.0.0.1", "localhost"), null],
    ] as const;
    for (const [PM_STORE, hold] of cases) {
      const { stop } = await site.start("any", { PM_STORE });
      assert.equal(await site.hold(), hold, PM_STORE);
      await stop();
    }
  },
);

Deno.test(
  "H1: a dump that takes the store's place under a running instance is held at once",
  postgres,
  async () => {
    const server = await sharedPostgres(), admin = server.url("template1");
    await psql(admin, "create database dumped");
    await using site = await Site.open({ PM_STORE: server.url() });
    const { path } = await site.endpoint("a");
    await site.stopSending({ PM_STORE: server.url() });
    await site.send("cancelled");
    await loadDump(server.url(), server.url("dumped"));
    await site.ok("POST", `${path}/cancellations`, {});
    await site.running.stop();

    await site.start("live", { PM_STORE: server.url() });
    await psql(admin, "drop database postgres with (force)");
    await psql(admin, "alter database dumped rename to postgres");
    await eventually("it is held", async () => (await site.call("GET", "/status")).body.hold);
    await sendSurely(site, "while-held");
    assert.deepEqual(site.arrived, []);
  },
);

Deno.test(
  "O2: an asynchronous failover goes on by itself, and no sequence comes twice",
  postgres,
  async () => {
    await using primary = await PgServer.start();
    await using site = await Site.open({ PM_STORE: primary.url() });
    await site.endpoint("a", { ordering: "owner" });
    await site.send("kept", { owner: "cart" });
    await site.arrives("/a kept");
    await using standby = await primary.standby();
    await standby.stop();
    const lost = await sendSurely(site, "lost");
    await site.arrives("/a lost");

    await primary.stop("immediate");
    await Object.assign(standby, { port: primary.port }).go();
    await standby.promote();
    assert.ok(await sendSurely(site, "later") > lost);
    await site.arrives("/a later");
    await site.running.restart();
    assert.equal(await site.hold(), null);
    await site.running.stop();
  },
);

Deno.test(
  "H1: a base backup is held under another name, and after a recovery to an earlier time",
  postgres,
  async () => {
    await using primary = await PgServer.start();
    await using site = await Site.open({ PM_STORE: primary.url() });
    await site.running.stop();
    // A backup from last night has the heartbeat of an instance that ran then.
    const { kv } = await openStore(primary.url()), at = Date.now() - 8 * HOUR_MS;
    await kv.atomic().set(jobKeys.heartbeat("last night" as never), { at, started_at: at }).commit();
    kv.close();
    await using copy = await primary.standby();
    await using recovered = await primary.standby();
    await copy.stop();
    await Deno.remove(`${copy.folder}/data/standby.signal`);
    await Promise.all([copy.go(), recovered.promote()]);

    for (
      const [server, PM_ENV_NAME, hold] of [[copy, "staging", "other_environment"], [
        recovered,
        "",
        "recovered",
      ]] as const
    ) {
      const { stop } = await site.start("any", { PM_STORE: server.url(), PM_ENV_NAME });
      assert.equal(await site.hold(), hold);
      await stop();
    }
  },
);

Deno.test(
  "H1: pg_upgrade under a running instance goes on by itself, and so does its next start",
  postgres,
  async () => {
    await using before = await PgServer.start();
    await using site = await Site.open({ PM_STORE: before.url() });
    await site.endpoint("a");
    await sendSurely(site, "before");
    await using _after = await before.upgrade({ isSamePort: true });
    assert.equal(await sendSurely(site, "after"), 2);
    await site.arrives("/a after");
    await site.running.restart();
    assert.equal(await site.hold(), null);
    await site.running.stop();
  },
);

Deno.test(
  "production removes a trial's secrets from its database, and creates no store",
  postgres,
  async () => {
    const PM_STORE = (await sharedPostgres()).url(),
      production = { PM_STORE, PM_ENV: "production", PM_FIRST_KEY: "", PM_ALLOWED_TARGETS: "" };
    await using site = new Site();
    await assert.rejects(site.start("any", production), /there is none at/);
    assert.equal(
      await psql(PM_STORE, "select count(*) from pg_namespace where nspname = 'pylota_store'"),
      "0",
    );

    await (await site.start("any", { PM_STORE, PM_MASTER_KEY: "", PM_KEY_PEPPER: "", PM_HASH_KEY: "" }))
      .stop();
    const { kv } = await openStore(PM_STORE),
      read = async () => (await kv.get(storeKeys.localSecrets())).value;
    using _ = { [Symbol.dispose]: () => kv.close() };
    await site.start("any", { ...await read(), ...production, PM_HOST: "127.0.0.1" });
    assert.equal(await read(), null);
  },
);

for (const option of ["--from", "--audit"]) {
  Deno.test(
    `promote ${option}: an outbox sends no copy that was withdrawn while its relay was stopped`,
    postgres,
    async () => {
      const server = await sharedPostgres(), database = `shop_${"a1b2c3d4e5".repeat(5)}`;
      await psql(server.url(), `create database ${database}`);
      const PM_OUTBOX = server.url(database);
      await psql(PM_OUTBOX, OUTBOX_SQL);
      await using site = await Site.open();
      const { path } = await site.endpoint("a");
      await site.ok("PATCH", path, { paused: true });
      // The backup does not know the outbox.
      await site.backUp();
      await site.running.stop();
      await site.start("live", { PM_OUTBOX });
      await eventually(
        "the relay has reported",
        async () => (await site.ok("GET", "/outboxes")).data.length > 0,
      );
      await site.ok("PUT", "/tenants/later", {});
      await psql(PM_OUTBOX, `select pylota.emit('later', 'any', 'order.paid', '{"n":"of-tenant"}')`);
      const names = ["erased", "of-owner", "cancelled", "kept"];
      for (const n of names) {
        await psql(PM_OUTBOX, `select pylota.emit('shop', '${n}', 'order.paid', '{"n":"${n}"}', '${n}')`);
      }
      await eventually(
        "all are relayed",
        async () => await psql(PM_OUTBOX, "select count(*) from pylota.relayed") === "5",
      );

      await site.stopSending();
      await site.ok("DELETE", "/tenants/later");
      await site.ok("DELETE", "/events/erased/payload");
      await site.ok("POST", "/tenants/shop/payload-erasures", { owner_id: "of-owner" });
      await site.ok("POST", `${path}/cancellations`, { event_ids: ["cancelled"] });
      const source = option === "--from" ? site.path("live") : await site.exportAudit();
      await site.running.stop();
      if (option === "--audit") {
        const { error } = await site.promote([option, source], { PM_OUTBOX: "postgres://127.0.0.1:1/other" });
        assert.match(
          error,
          /confirmation.* outbox at 127\.0\.0\.1:\d+\/shop_(a1b2c3d4e5){5} .* in PM_OUTBOX, which now names .*other/,
        );
      }
      assert.equal((await site.promote([option, source], { PM_OUTBOX })).error, undefined);

      await site.start("copy", { PM_OUTBOX });
      await site.ok("PATCH", path, { paused: false });
      await site.arrives("/a kept");
      assert.deepEqual(
        (await site.ok("GET", "/events?type=order.paid")).data.map(({ event_id }: Json) => event_id),
        ["kept"],
      );
      assert.equal(await psql(PM_OUTBOX, "select count(*) from pylota.outbox"), "0");
    },
  );
}
