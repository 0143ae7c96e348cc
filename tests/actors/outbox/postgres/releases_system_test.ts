/** The outboxes, the relay and the service of earlier releases work with those of this release (U1). */
import assert from "node:assert/strict";
import { checkoutOf } from "../../../support/checkouts.ts";
import { RELEASES } from "../../../../bench/suite/releases.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { Outbox } from "../../../../clients/js/durable_object.js";
import { isBefore } from "../../../../lib/store/versions/older_instances.ts";
import { expecting, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../../../e2e/process/support/process.ts";
import { SqliteStorage } from "../../../runtimes/workers/outbox/support/sqlite_storage.ts";
import { eventually } from "../../../support/within.ts";
import { drained, emit, numbersOf, outbox, postgres } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const ROLES =
  `drop schema pylota cascade; create role owner login; create role application login; create role relay login;
  grant create on database postgres to owner;`;
const WITH_HEADERS =
  `select pylota.emit('customer_42', 'order-1', 'order.paid', '{}', headers => '{"X-Shop": "7"}')`;
const FIRST_WITH_HEADERS = "0.13.0";
const WITHOUT_OUTBOX = ["0.2.0", "0.3.0"];

for (const [index, [release, commit]] of Object.entries(RELEASES).entries()) {
  if (WITHOUT_OUTBOX.includes(release)) continue;
  const byOwner = index % 2 === 0;
  Deno.test(
    `U1: the outbox of ${release} works before and after an install by ${
      byOwner ? "its owner" : "a superuser"
    }`,
    postgres,
    outbox(async (w) => {
      const admin = await w.open(), sql = await releasedSql(commit), url = w.server.url("postgres", "relay");
      // The grants of the file's opening comment, without the one that was optional.
      const grants = sql.match(/(?<=^--.*)grant (?!execute).*;$/gm)!.join("");
      await admin.run(`${ROLES} set role owner; ${sql} ${grants} ${byOwner ? "" : "reset role"}`);
      const app = await w.open(w.server.url("postgres", "application"));
      await emit(app, "order-1", { n: 1 });
      if (isBefore(release, FIRST_WITH_HEADERS)) {
        await assert.rejects(app.run(WITH_HEADERS), /does not exist/);
      }
      w.relay({ url });
      await drained(admin);
      await app.run("begin isolation level repeatable read");
      await emit(app, "order-1", { n: 2 });
      await admin.run(`set lock_timeout = '20s'; ${installSql({})}`);
      await emit(app, "order-1", { n: 3 });
      await app.run(`commit; begin isolation level serializable;
      select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": 4}'::jsonb, channels => array['eu']);
      select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": 5}', headers => '{"X-Shop": "7"}'); commit`);
      await drained(admin);
      assert.deepEqual(await numbersOf(w, "order-1"), [1, 2, 3, 4, 5]);
      assert.deepEqual((await w.arrived()).at(-1)!.headers, { "X-Shop": "7" });
      assert.deepEqual(w.failures, []);
    }),
  );
}

for (const older of ["relay", "service"]) {
  Deno.test(
    `U1: the ${older} of 0.12.0 takes the events of this release's outboxes`,
    postgres,
    outbox(async (w) => {
      await using place = await makePlace();
      const admin = await w.open(),
        root = await checkoutOf(RELEASES["0.12.0"]!),
        url = `http://127.0.0.1:${place.env.PM_PORT}`;
      const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
      await using _service =
        await (older === "service" ? startService(place.env, { root }) : startService(place.env));
      await expecting(201, call("PUT", "/v1/event-types/order.paid", { schema: true, example: 1 }));
      await admin.run(ROLES + installSql({ application: "application", relay: "relay" }));
      await emit(admin, "order-1");
      await admin.run("alter sequence pylota.places restart"); // so that the relay calls a function
      const env = { PM_URL: url, PM_API_KEY: FIRST_KEY, PM_OUTBOX: w.server.url("postgres", "relay") };
      await using _relay = older === "relay"
        ? spawn("pmail", env, ["relay"], { root })
        : spawn("pmail", env, ["relay"]);
      await drained(admin);
      assert.equal((await admin.rows("select from pylota.relayed")).length, 1);

      await admin.run(WITH_HEADERS);
      await eventually(
        "an event waits rather than lose its headers",
        async () => (await admin.rows("select from pylota.outbox where refused_at is not null")).length === 1,
      );

      using storage = new SqliteStorage();
      const object = new Outbox(storage, FIRST_KEY, { url });
      object.emit("customer_42", "order.paid", {});
      await object.alarm();
      assert.equal((await call("GET", "/v1/tenants/customer_42/events")).body.data.length, 2);
    }),
  );
}
