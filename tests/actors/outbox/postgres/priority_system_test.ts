/** `pylota.emit` with a priority: its call forms, corrections, and release 0.14.0 beside it (U1). */
import assert from "node:assert/strict";
import pg from "pg";
import { RELEASES } from "../../../../bench/suite/releases.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { encodeEvent } from "../../../../lib/store/events/event_row.ts";
import { checkoutOf } from "../../../support/checkouts.ts";
import { events } from "../../../support/rows.ts";
import { outbox, postgres } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const HEAD = `'customer_42', 'order-1', 'order.paid'`, LOW = "priority => 'low'";
const SHOP = { "X-Shop": "7" }, HEADERS = `headers => '${JSON.stringify(SHOP)}'`;

Deno.test(
  "outbox in PostgreSQL: each call form keeps its priority, also through a correction",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const calls: [args: string, low?: true | undefined, headers?: object, channels?: string[]][] = [
      [`${HEAD}, '{}', ${LOW}`, true],
      [`${HEAD}, '{}'::jsonb, ${LOW}::text, id => 7`, true],
      [`${HEAD}, '{}', ${LOW}::varchar, id => 'a', channels => array['eu'], ${HEADERS}`, true, SHOP, ["eu"]],
      [`${HEAD}, '{}', priority => 'normal', ${HEADERS}`, undefined, SHOP],
      [`${HEAD}, '{}', priority => null`],
      [`${HEAD}, '{}', 'low'`],
      [`${HEAD}, '{}', '${JSON.stringify(SHOP)}', '{eu}', 'b', '{}'`, undefined, SHOP, ["eu"]],
      [`${HEAD}, '{}'::jsonb, 'normal'::varchar, '{eu}'`, undefined, undefined, ["eu"]],
    ];
    for (const [args] of calls) await app.run(`select pylota.emit(${args})`);
    const client = new pg.Client(w.server.url());
    await client.connect();
    await client.query("select pylota.emit($1, $2, $3, $4, priority => $5)", [
      ...["customer_42", "order-1", "order.paid", {}, "low"],
    ]).finally(() => client.end());
    calls.push(["bound parameters", true]);
    for (const priority of ["high", "LOW", ""]) {
      await assert.rejects(
        app.run(`select pylota.emit(${HEAD}, '{}', priority => '${priority}')`),
        /its priority is not valid/,
      );
    }
    await app.run(`update pylota.outbox set data = '{"n": 1}' where event_id = '7';
      update pylota.outbox set data = json_build_array(data -> 0, data -> 1, null) where event_id = 'a'`);
    w.relay();
    const arrived = await w.all(calls.length);
    for (const [i, [args, ...expected]] of calls.entries()) {
      const { low, headers, channels } = arrived[i]!;
      assert.deepEqual([low, headers, channels], [expected[0], expected[1], expected[2]], args);
    }
    assert.deepEqual(arrived[1]!.data, { n: 1 });
  }),
);

Deno.test(
  "U1: the SQL of 0.14.0 refuses a priority, and its relay and store read a low event as a normal one",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), commit = RELEASES["0.14.0"]!, root = await checkoutOf(commit);
    const emit = `select pylota.emit(${HEAD}, '{"n": 1}', ${LOW})`;
    await app.run(`drop schema pylota cascade; ${await releasedSql(commit)}`);
    await assert.rejects(app.run(emit), /priority => unknown\) does not exist/);
    await app.run(`${installSql({})}; ${emit}`);

    const { jsonOf } = await import(`file://${root}actors/outbox/relay/events.ts`);
    const sent = JSON.parse(jsonOf((await app.rows("select * from pylota.outbox"))[0]));
    assert.deepEqual([sent.type, sent.data, sent.priority], ["order.paid", { n: 1 }, undefined]);

    w.relay();
    await w.all(1);
    const { eventRowOf } = await import(`file://${root}lib/store/events/event_row.ts`);
    const { key, row } = (await events(w.api.kv)).find(({ row }) => row.low)!;
    // In the form that is written while such a release runs.
    const { value } = encodeEvent(key, { ...row, body: row.body as Uint8Array }, "plain", false);
    const { seq, body } = eventRowOf(key, value);
    assert.deepEqual([seq, body], [1, row.body]);
  }),
);
