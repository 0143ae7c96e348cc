/** `outbox install` upgrades the outbox of every release, and what waited in it is delivered once and in order. */
import assert from "node:assert/strict";
import { RELEASES } from "../../../support/releases.ts";
import { readOutboxVersion } from "../../../../lib/postgres/outbox_version.ts";
import { json } from "../../../cli/support.ts";
import { eventually, within } from "../../../support/within.ts";
import { drained, emit, numbersOf, outbox, postgres } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const ROLES =
  `drop schema pylota cascade; create role owner login; create role application login; create role relay login;
  grant create on database postgres to owner;`;
const WITHOUT_OUTBOX = ["0.2.0", "0.3.0"];

/** What a relay left of an event whose type was not registered. Up to release 0.11.0, it deleted the commit as well. */
const REFUSE = `update pylota.outbox o set position = c.position, refused_at = now(), retry_at = now(),
    refusal = '{"code": "invalid_request", "message": "The type is unknown.", "fix": "Register it."}'
  from pylota.commits c where c.batch = o.batch;`;
const INSTALLER_WAITS = "select from pg_stat_activity where wait_event = 'PgSleep'";
const CONTENTS = `select (select json_agg(o order by place) from pylota.outbox o) as events,
  (select json_agg(c order by position) from pylota.commits c) as commits,
  (select json_agg(s) from pylota.service s) as service`;

for (const [index, [release, commit]] of Object.entries(RELEASES).entries()) {
  if (WITHOUT_OUTBOX.includes(release)) continue;
  const installer = index % 2 === 0 ? "owner" : undefined;
  Deno.test(
    `U1: the outbox of ${release} is upgraded by ${
      installer ? "its owner" : "a superuser"
    }, and loses nothing`,
    postgres,
    outbox(async (w) => {
      const admin = await w.open(), sql = await releasedSql(commit), sent: number[] = [];
      // The grants of the file's opening comment, without the one that was optional.
      const grants = sql.match(/(?<=^--.*)grant (?!execute).*;$/gm)!.join("");
      await admin.run(`${ROLES} set role owner; ${sql} ${grants} reset role`);
      const app = await w.open(w.server.url("postgres", "application"));
      await emit(app, "order-1", { n: 1 });
      await admin.run(REFUSE + (sql.includes("pylota.relayed") ? "" : "delete from pylota.commits"));
      await emit(app, "order-1", { n: 2 });
      await emit(app, "order-2", { n: 100 });

      const isServed = await readOutboxVersion(admin).then(() => true, () => false);
      const before = await admin.rows(CONTENTS);
      w.relay({
        url: w.server.url("postgres", "relay"),
        send(events, ...rest) {
          sent.push(...events.map((event) => JSON.parse(event).data.n));
          return w.send(events, ...rest);
        },
      });
      if (isServed) await drained(admin);
      else {
        await eventually("the relay asks for an upgrade", () => w.told()?.fault === "older_outbox");
        assert.deepEqual(await admin.rows(CONTENTS), before);
      }

      await app.run("begin isolation level repeatable read");
      await emit(app, "order-1", { n: 3 });
      // The new column waits for the open transaction, and lets that one and others emit meanwhile.
      const installing = json({ PM_OUTBOX: w.server.url("postgres", installer) }, ["outbox", "install"]);
      await eventually("the installer waits", async () => (await admin.rows(INSTALLER_WAITS)).length > 0);
      await within("another transaction emits", emit(admin, "order-2", { n: 101 }));
      await emit(app, "order-1", { n: 4 });
      await app.run("commit");
      await within("it is installed", installing);
      await app.run(`begin isolation level serializable;
      select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": 5}'::jsonb, channels => array['eu']);
      select pylota.emit('customer_42', 'order-1', 'order.paid', '{"n": 6}', headers => '{"X-Shop": "7"}'); commit`);
      await drained(admin);
      assert.deepEqual(await numbersOf(w, "order-1"), [1, 2, 3, 4, 5, 6]);
      assert.deepEqual(sent.toSorted((a, b) => a - b), [1, 2, 3, 4, 5, 6, 100, 101]);
      assert.deepEqual((await w.arrived()).at(-1)!.headers, { "X-Shop": "7" });
      assert.equal(w.failures.length, isServed ? 0 : 1, w.failures.join("\n"));
    }),
  );
}
