/**
 * The outbox works in the databases that people have: of any encoding, with settings from long ago, made anew in the
 * middle of the work.
 */
import assert from "node:assert/strict";
import { checkReceipt } from "../../../../actors/ingest/receipts.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { eventually, within } from "../../../support/within.ts";
import { drained, emit, outbox, postgres } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: databases that are not in UTF-8 send what was written, or refuse it at once",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(), data = '{"n": 1, "city": "Zürich"}';
    for (const encoding of ["latin1", "sql_ascii"]) {
      await admin.run(`create database ${encoding} template template0 encoding '${encoding}' locale 'C'`);
      const app = await w.open(w.server.url(encoding));
      await app.run(sql);
      await emit(app, `büro-${encoding}`, data);
      if (encoding === "sql_ascii") {
        await app.run("set client_encoding = sql_ascii");
        await assert.rejects(
          app.run(String.raw`select pylota.emit('a', E'\xfc', 'order.paid', '{}')`),
          /UTF8/,
        );
      }
      w.relay({ url: w.server.url(encoding) });
      const event = await eventually(
        `the event of ${encoding} arrives`,
        async () => (await w.arrived()).find(({ owner }) => owner === `büro-${encoding}`),
      );
      assert.ok(event.text.endsWith(`"data":${data}}`), event.text);
    }
  }),
);

Deno.test(
  "outbox in PostgreSQL: a database may have settings that change how SQL is read and what a session may do",
  postgres,
  outbox(async (w) => {
    const admin = await w.open();
    for (
      const setting of [
        "standard_conforming_strings = off",
        "search_path = ''",
        "default_transaction_isolation = 'serializable'",
        "timezone = 'Asia/Kathmandu'",
        "datestyle = 'German'",
      ]
    ) await admin.run(`alter database postgres set ${setting}`);
    const app = await w.open();
    await app.run(sql); // once more, as an upgrade does
    w.relay();
    await emit(app, "order-1", { n: 1 });
    const [event] = await w.all(1);
    assert.deepEqual(event!.data, { n: 1 });
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: tables that are made anew, or come from a backup, are read from their start",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const replaced = Promise.withResolvers<unknown>();
    let isDue = false;
    w.relay({
      // A drop can deadlock with any statement of the relay. While the relay checks a receipt, it runs none.
      async check(receipt, tenants) {
        if (isDue) {
          isDue = false;
          await app.run(`drop schema pylota cascade; ${sql}`).then(replaced.resolve, replaced.reject);
        }
        return await checkReceipt(w.api.services.kv, receipt, tenants);
      },
    });
    for (let n = 0; n < 60; n++) {
      await emit(app, "order-1", { n });
      await drained(app); // Only several turns raise the position from which the relay reads.
    }
    await w.all(60);
    isDue = true;
    await within("the tables are replaced", replaced.promise);
    await emit(app, "order-1", { n: 60 });
    await w.all(61);
    assert.deepEqual(w.failures, []);
  }),
);
