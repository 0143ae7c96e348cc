/** `pylota.emit` with a priority: its call forms and corrections. */
import assert from "node:assert/strict";
import pg from "pg";
import { outbox, postgres } from "./outbox_world.ts";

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
