/** `pylota.emit` with channels: its call forms, its rules, and relays and outboxes of other versions. */
import assert from "node:assert/strict";
import pg from "pg";
import { eventChannels } from "../../../../lib/events/channels.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";

const HEAD = `'customer_42', 'order-1', 'order.paid'`;
const UUID = "'5f0c1a52-7c1f-4b0e-9d2e-0c6f4f6f9b11'::uuid";

Deno.test(
  "outbox in PostgreSQL: every call form with channels delivers them, and keeps the data's text",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), data = `'{"b": 1.50,"a":2}'`;
    await app.run(
      "create collation blind (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
    );
    const forms: [args: string, channels: string[] | undefined][] = [
      [`${HEAD}, ${data}, channels => array['a', 'B:+.-_']`, ["a", "B:+.-_"]],
      [`${HEAD}, ${data}, channels => '{a,a}'`, ["a"]],
      [`${HEAD}, ${data}, channels => array['a']::varchar[]`, ["a"]],
      [`${HEAD}, ${data}, channels => array[7, 8]::text[]`, ["7", "8"]],
      [`${HEAD}, ${data}, channels => array['a' collate blind]`, ["a"]],
      [`${HEAD}, ${data}, null, '{a}'`, ["a"]],
      [`${HEAD}, ${data}, 'id-1', array['a' collate blind]`, ["a"]],
      [`${HEAD}, ${data}, channels => array['a'], id => 7`, ["a"]],
      [`'customer_42', 1001, 'order.paid', ${data}, ${UUID}, array['a']`, ["a"]],
      [`${HEAD}, ${data}, channels => null`, undefined],
      [`${HEAD}, ${data}, channels => '{}'`, undefined],
      [`${HEAD}, ${data}, 'a'`, undefined], // a fifth literal is an id
      [`${HEAD}, ${data}, null`, undefined],
    ];
    for (const [args] of forms) await app.run(`select pylota.emit(${args})`);
    await app.rows(`select pylota.emit($1, $2, $3, $4::jsonb, channels => $5)`, [
      "customer_42",
      "order-1",
      "order.paid",
      "{}",
      "{bound}",
    ]);
    w.relay();
    const arrived = await w.all(forms.length + 1);
    const ofOrder = arrived.filter(({ owner }) => owner === "order-1");
    assert.deepEqual(
      ofOrder.map(({ channels }) => channels),
      [...forms.filter(([args]) => args.startsWith(HEAD)).map(([, channels]) => channels), ["bound"]],
    );
    assert.deepEqual(arrived.find(({ owner }) => owner === "1001")!.channels, ["a"]);
    assert.equal(
      arrived.filter(({ text }) => text.endsWith(`"data":{"b": 1.50,"a":2}}`)).length,
      forms.length,
    );
  }),
);

Deno.test(
  "outbox in PostgreSQL: emit refuses the channels that the API refuses, and a row's size covers its request",
  postgres,
  outbox(async (w) => {
    const app = await w.open(),
      names = (n: number) => Array.from({ length: n }, (_, i) => `${i}`.padEnd(128, "x"));
    const lists = [names(10), names(11), ["x".repeat(129)], [""], [null], ["a,b"], ["a b"], ["é"], ["a\n"], [
      "*",
    ]];
    for (const channels of lists) {
      const emitted = app.rows(
        `select pylota.emit(${HEAD}, '{}', channels => array(select json_array_elements_text($1)))`,
        [JSON.stringify(channels)],
      );
      if (eventChannels.safeParse(channels).success) await emitted;
      else {
        const cause = channels.length > 10
          ? "it has 11 channels"
          : `channel ${JSON.stringify(channels[0])} is not`;
        await assert.rejects(emitted, (error: Error) => error.message.includes(cause), cause);
      }
    }
    for (const type of ["order paid", "order.paid channels:a", ""]) {
      const emitted = app.rows("select pylota.emit('c', 'o', $1, '{}', channels => '{b}')", [type]);
      await assert.rejects(emitted, /Cannot emit the event/, type);
    }
    await assert.rejects(emit(app, "o", {}, { type: "order.paid channels:" }), /its type is not valid/);
    const [row] = await app.rows("select size from pylota.outbox"), sent: string[] = [];
    w.relay({ send: (events) => (sent.push(...events), w.send(events)) });
    assert.deepEqual((await w.all(1))[0]!.channels, names(10));
    assert.ok(sent[0]!.length <= Number(row!.size));
  }),
);

Deno.test(
  "outbox in PostgreSQL: channels in the position of the id are refused, with or without a type",
  postgres,
  outbox(async (w) => {
    const client = new pg.Client(w.server.url());
    await client.connect();
    try {
      const call = (last: string, value: unknown) =>
        client.query(`select pylota.emit($1, $2, $3, $4, ${last})`, [
          "c",
          "o",
          "order.paid",
          { n: 1 },
          value,
        ]);
      await assert.rejects(call("$5::text[]", ["eu"]), { hint: /channels =>/ });
      for (const head of [`${HEAD}, '{}'`, `7, ${UUID}, 'order.paid', '{}'::jsonb`]) {
        await assert.rejects(client.query(`select pylota.emit(${head}, array['eu'])`), {
          hint: /channels =>/,
        });
      }
      const ids = ["{5F0C1A52-7C1F-4B0E-9D2E-0C6F4F6F9B11}", '{"order":1}', "eu", null];
      for (const id of ids) await call("$5", id);
      await call("channels => $5", ["eu", 7]);
      for (const array of [["eu"], ["eu", "us"], [7], [], "{eu}", "{eu, us}"]) {
        await assert.rejects(call("$5", array), { hint: /channels =>/ }, String(array));
      }
      const { rows } = await client.query("select type, event_id from pylota.outbox order by place");
      assert.deepEqual(rows, [
        ...ids.map((event_id) => ({ type: "order.paid", event_id })),
        { type: "order.paid channels:eu,7", event_id: null },
      ]);
    } finally {
      await client.end();
    }
  }),
);

Deno.test(
  "U1: an event waits while its relay knows no channels, and keeps them when its type is corrected",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run(`select pylota.emit('customer_42', 'order-1', 'order.payd', '{}', channels => '{a,b}')`);
    await app.run("update pylota.outbox set type = 'order.paid'");
    await emit(app, "order-2");
    // What the relays of releases 0.4.0 to 0.7.0 send: these columns, as they are.
    const rows = await app.rows("select tenant, owner, type, data from pylota.outbox order by place");
    const answers = await w.send(rows.map((row) => JSON.stringify({ ...row, data: {} })));
    assert.deepEqual(answers.map((refusal) => refusal?.code), ["invalid_request", undefined]);
    await app.run("delete from pylota.outbox where owner = 'order-2'");
    w.relay();
    const { type, channels } = (await w.all(2)).find(({ owner }) => owner === "order-1")!;
    assert.deepEqual({ type, channels }, { type: "order.paid", channels: ["a", "b"] });
  }),
);
