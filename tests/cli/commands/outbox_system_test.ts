/** `pylota-webhooks outbox` and `pylota-webhooks relay` as an operator uses them: a real database with plain roles, and a real service. */
import assert from "node:assert/strict";
import { accessFinding } from "../../../cli/doctor/outbox_access.ts";
import { readOutboxAccess } from "../../../lib/postgres/outbox_access.ts";
import { ulidTime } from "../../../lib/ids.ts";
import { Connection } from "../../../lib/postgres/connection.ts";
import { OUTBOX_VERSION } from "../../../lib/postgres/outbox_version.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { releasedSql } from "../../actors/outbox/postgres/released_sql.ts";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../../e2e/process/support/process.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { psql } from "../../support/psql.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { json, pmail } from "../support.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";

const open = (url: string) => Connection.open(url, postgresPorts);
const options = { ignore: whyNoPostgres !== null };
if (whyNoPostgres !== null) console.warn(whyNoPostgres);

Deno.test(
  "pmail outbox: install says which right is missing, and gives each role what it needs",
  options,
  async () => {
    const server = await sharedPostgres();
    const admin = await open(server.url());
    await admin.run("create role owner login; create role shop login; create role carrier login");
    const url = server.url("postgres", "owner"), to = ["--postgres", url];
    const refused = async (code: string, ...args: string[]) => {
      const { error } = JSON.parse((await pmail({}, ...args, "--json")).stderr);
      assert.equal(error.code, code, error.message);
      return error;
    };
    assert.match(
      (await refused("not_installed", "outbox", "status", ...to)).fix,
      /pylota-webhooks outbox install/,
    );
    await refused("connection_refused", "outbox", "status", "--postgres", "postgres://a@127.0.0.1:1/shop");
    const { fix } = await refused("permission_denied", "outbox", "install", ...to);
    assert.match(fix, /: grant create on database postgres to owner;$/);

    await admin.run("grant create on database postgres to owner");
    assert.match(
      (await refused("role_unknown", "outbox", "install", ...to, "--relay", "nobody")).message,
      /nobody/,
    );
    const roles = ["--application", "shop", "--relay", "carrier"];
    for (const _ of ["install", "upgrade"]) {
      assert.ok((await json({ PM_OUTBOX: url }, ["outbox", "install", ...roles])).installed);
    }
    await refused("permission_denied", "outbox", "install", "--postgres", server.url("postgres", "carrier"));
    for (const lost of ["outbox", "commits", "rounds"]) {
      await admin.run(`drop table pylota.${lost}`);
      await json({ PM_OUTBOX: url }, ["outbox", "install", ...roles]);
      await admin.run(
        "delete from pylota.commits; select pylota.emit('customer_42', null, 'order.paid', '{}')",
      );
      const commits = await admin.rows("select from pylota.commits");
      assert.equal(commits.length, 1, `events commit again after ${lost} was dropped`);
    }

    // Printed, it is the same. It connects to nothing.
    await admin.run("create database other");
    const printed = await pmail({}, "outbox", "install", "--print", ...roles);
    const other = await open(server.url("other"));
    await other.run(printed.stdout);
    for (const connection of [admin, other]) {
      const [{ granted }] = await connection.rows(
        "select has_table_privilege('carrier', 'pylota.outbox', 'delete') as granted",
      ) as [{ granted: string }];
      assert.equal(granted, "t");
      connection.close();
    }
  },
);

Deno.test(
  "pmail outbox: the printed SQL warns of a missing role, and grants the other one its rights",
  options,
  async () => {
    const url = (await sharedPostgres()).url();
    await psql(url, "create role shop login");
    const { stdout } = await pmail(
      {},
      "outbox",
      "install",
      "--print",
      "--application",
      "shop",
      "--relay",
      "it's $pylota$",
    );
    const ran = await runProgram("psql", ["-Xq", "-v", "ON_ERROR_STOP=1", url], { stdin: stdout });
    assert.equal(ran.code, 0, ran.stderr);
    assert.match(
      ran.stderr,
      /WARNING: .*without the grants of a role: role "it's \$pylota\$" does not exist/,
    );
    assert.deepEqual((await json({ PM_OUTBOX: url }, ["outbox", "status"])).emitters, ["shop"]);
  },
);

Deno.test(
  "pmail outbox: install and status name every role that can write events, and the doctor names their group",
  options,
  async () => {
    const server = await sharedPostgres(), env = { PM_OUTBOX: server.url() };
    await psql(
      server.url(),
      `create role shop; create role carrier; create role masker;
      create role from_console in role pg_write_all_data; create role analyst in role from_console`,
    );
    const installed = await pmail(env, "outbox", "install", "--application", "shop", "--relay", "carrier");
    assert.match(installed.stdout, /by writing to the tables: analyst, carrier, from_console\.$/m);
    await psql(
      server.url(),
      "grant usage on schema pylota to masker; grant update (data) on pylota.outbox to masker",
    );
    assert.deepEqual((await json(env, ["outbox", "status"])).writers, [
      "analyst",
      "carrier",
      "from_console",
      "masker",
    ]);
    const admin = await open(server.url()), { mend } = accessFinding("shop", await readOutboxAccess(admin));
    admin.close();
    assert.match(mend!, /^Replace from_console, pg_write_all_data by grants.*create the role with SQL/);
  },
);

Deno.test(
  "pmail relay: brings events to the service, tells what was refused, and outlives the service",
  options,
  async (t) => {
    const server = await sharedPostgres();
    const admin = await open(server.url());
    await admin.run("create role shop login; create role carrier login");
    await json({ PM_OUTBOX: server.url() }, [
      "outbox",
      "install",
      "--application",
      "shop",
      "--relay",
      "carrier",
    ]);
    const shop = await open(server.url("postgres", "shop"));
    const emit = (type: string, data: string) =>
      shop.rows("select pylota.emit('customer_42', 'order-1001', $1, $2)", [type, data]);
    await using place = await makePlace();
    await using service = await startService(place.env);
    const port = place.env.PM_PORT!;
    const key = FIRST_KEY, api = makeApi(port, key);
    const url = server.url("postgres", "carrier");
    const env = { PYLOTA_URL: `http://127.0.0.1:${port}`, PYLOTA_KEY: key, PM_OUTBOX: url };

    await t.step("a wrong key or URL is said at once", async () => {
      const wrong = await pmail({ ...env, PYLOTA_KEY: key.slice(0, -1) }, "relay", "--json");
      assert.deepEqual([wrong.code, JSON.parse(wrong.stderr).error.code], [1, "unauthenticated"]);
      const nowhere = await pmail({ ...env, PYLOTA_URL: "http://127.0.0.1:1" }, "relay", "--json");
      assert.deepEqual([nowhere.code, JSON.parse(nowhere.stderr).error.code], [1, "unreachable"]);
    });

    const definition = { schema: true, example: 1 };
    await expecting(201, api("PUT", "/v1/event-types/order.paid", definition));
    await using relay = spawn("pylota-webhooks", env, ["relay"]);
    const sent = async () => {
      const { status, body } = await api("GET", "/v1/tenants/customer_42/events");
      return status === 200 ? body.data as { id: string; sequence: number }[] : [];
    };

    await t.step("events arrive as they were written", async () => {
      await emit("order.paid", '{"amount": 42.50}');
      const [event] = await eventually("it arrives", async () => {
        const events = await sent();
        return events.length > 0 && events;
      });
      assert.match((await api("GET", `/v1/events/${event!.id}`)).text, /"amount": ?42\.50/);
      const [copy] = await eventually("it is retained", async () => {
        const rows = await admin.rows(
          "select floor(extract(epoch from created_at) * 1000) as at from pylota.relayed",
        );
        return rows.length > 0 && rows;
      });
      assert.equal(ulidTime(event!.id), Number(copy!.at), "its id is computed from its emission");
    });

    await t.step("the service learns the version of the outbox", async () => {
      const version = async () => (await api("GET", "/v1/outboxes")).body.data[0].sql_version;
      assert.equal(await eventually("it is reported", version), OUTBOX_VERSION);
    });

    await t.step("the outbox belongs to this service, until it is released", async () => {
      const { service } = await json(env, ["outbox", "status"]);
      assert.match((await pmail(env, "outbox", "status")).stdout, new RegExp(`the service ${service} alone`));
      assert.deepEqual((await json(env, ["outbox", "release", "--yes"])).service, service);
      await emit("order.paid", "{}");
      await eventually(
        "it is taken again",
        async () => (await json(env, ["outbox", "status"])).service === service,
      );
    });

    await t.step("what is refused is named, and can be dropped", async () => {
      await emit("order.refunded", "{}");
      await emit("order.paid", "{}");
      await relay.says(/order\.refunded was refused/);
      const { refused } = await eventually("its status says so", async () => {
        const status = await json(env, ["outbox", "status"]);
        return status.refused.count > 0 && status;
      });
      assert.deepEqual([refused.count, refused.events[0].type], [1, "order.refunded"]);
      assert.match((await pmail(env, "outbox", "status")).stdout, /1 refused\n\n.*order\.refunded/s);
      assert.match((await pmail(env, "outbox", "status")).stdout, /set type = '…' where/);
      const { id } = refused.events[0];
      assert.match((await pmail(env, "outbox", "drop", id)).stderr, /without confirmation.*--yes/);
      assert.deepEqual(await json(env, ["outbox", "drop", id, "--yes"]), { dropped: [id] });
      assert.match((await pmail(env, "outbox", "drop", id, "--yes")).stderr, /no such event was refused/);
      await eventually("the one behind it goes on", async () => (await sent()).length === 3);
    });

    await t.step("what only PostgreSQL takes as JSON is refused, and no request fails for it", async () => {
      await emit("order.paid", String.raw`{"é": 1, "\u00e9": 2}`);
      const { refused } = await eventually("its status says so", async () => {
        const status = await json(env, ["outbox", "status"]);
        return status.refused.count > 0 && status;
      });
      assert.match(refused.events[0].message, /same key twice/);
      assert.match((await pmail(env, "outbox", "status")).stdout, /set data = '\{…\}' where/);
      await json(env, ["outbox", "drop", refused.events[0].id, "--yes"]);
    });

    await t.step(
      "a relay that starts on an older outbox asks for the upgrade, and then goes on",
      async () => {
        await admin.run("create database older");
        const PM_OUTBOX = server.url("older");
        await psql(PM_OUTBOX, `${await releasedSql()} select pylota.emit('older', null, 'order.paid', '{}')`);
        await using waiting = spawn("pylota-webhooks", { ...env, PM_OUTBOX }, ["relay"]);
        await waiting.says(/must be upgraded.*pylota-webhooks outbox install/);
        await json({ PM_OUTBOX }, ["outbox", "install", "--yes"]);
        await waiting.says(/the database responds again/);
        await eventually(
          "it is sent",
          async () => (await api("GET", "/v1/tenants/older/events")).body.data?.length,
        );
      },
    );

    await t.step("while the service is away events wait", async () => {
      await service.end("SIGTERM");
      await emit("order.paid", "{}");
      await relay.says(/Cannot reach/);
      await using _service = await startService(place.env);
      await eventually("the event arrives", async () => (await sent()).length === 4);
      await relay.says(/the service responds again/);
      const { code, stdout } = await relay.end("SIGTERM");
      assert.equal(code, 0);
      assert.match(stdout, /4 events went out\n$/);
    });
    shop.close();
    admin.close();
  },
);
