/** `pylota.emit` with headers and versions: its call forms, its rules, corrections and retained copies. */
import assert from "node:assert/strict";
import pg from "pg";
import { jsonOf } from "../../../../actors/outbox/relay/events.ts";
import { correction } from "../../../../actors/outbox/relay/outboxes.ts";
import { readState } from "../../../../actors/outbox/relay/state.ts";
import { checkEventHeaders } from "../../../../lib/http/event_headers.ts";
import { eventually } from "../../../support/within.ts";
import { drained, outbox, postgres, queueOver, type World } from "./outbox_world.ts";

const HEAD = `'customer_42', 'order-1', 'order.paid'`, SHOP = { "X-Shop": "7" };
const FORM = String.raw`{"b": 1.50,"a":"\u0000\\u"}`;
const HEADERS = `headers => '${JSON.stringify(SHOP)}'`, VERSIONS = `versions => '{"v1": ${FORM}}'`;

async function listVersions({ api }: World, versions: string[] = ["v1", "v2"]): Promise<void> {
  await api.call("PUT", "/v1/payload-versions", { key: (await api.key()).secret, body: { versions } });
}

Deno.test(
  "outbox in PostgreSQL: every call form delivers headers and versions as they were written",
  postgres,
  outbox(async (w) => {
    await listVersions(w);
    const app = await w.open();
    await app.run(
      "create collation blind (provider = icu, locale = 'und-u-ks-level2', deterministic = false)",
    );
    const calls: [args: string, headers?: object, forms?: string[], channels?: string[]][] = [
      [`${HEAD}, '${FORM}', ${HEADERS}`, SHOP, []],
      [`${HEAD}, '{}', ${VERSIONS}`, undefined, [FORM]],
      [`${HEAD}, '{}', ${VERSIONS}, id => 'a', channels => array['eu'], ${HEADERS}`, SHOP, [FORM], ["eu"]],
      [`${HEAD}, '{}', id => 7.0, ${HEADERS}`, SHOP, []],
      [`${HEAD}, '{}', id => 'b'::varchar, ${HEADERS}`, SHOP, []],
      [`${HEAD}, '{}', id => 8, channels => '{eu}', ${VERSIONS}`, undefined, [FORM], ["eu"]],
      [`${HEAD}::varchar collate blind, '{}', id => gen_random_uuid(), ${HEADERS}`, SHOP, []],
      [`${HEAD}, '{}'::jsonb, ${HEADERS}, versions => jsonb_build_object('v1', '{}'::jsonb)`, SHOP, ["{}"]],
      [`${HEAD}, '{}', id => null, headers => json_build_object('X-Shop', '7')`, SHOP, []],
      [`${HEAD}, '{}', headers => null, versions => '{ }'`],
    ];
    for (const [args] of calls) await app.run(`select pylota.emit(${args})`);
    const rows = await app.rows("select type, event_id from pylota.outbox order by place");
    assert.deepEqual([rows[3]!.event_id, rows.at(-1)!.type], ["7", "order.paid"]);
    const client = new pg.Client(w.server.url());
    await client.connect();
    await client.query("select pylota.emit($1, $2, $3, $4, id => $5, headers => $6, versions => $7)", [
      ...["customer_42", "order-1", "order.paid", {}, "bound", SHOP, { v1: {} }],
    ]).finally(() => client.end());
    calls.push(["bound parameters", SHOP, ["{}"]]);
    w.relay();
    const arrived = await w.all(calls.length);
    for (const [i, [args, headers, forms, channels]] of calls.entries()) {
      assert.deepEqual([arrived[i]!.headers, arrived[i]!.forms, arrived[i]!.channels], [
        headers,
        forms,
        channels,
      ], args);
    }
    assert.ok(arrived[0]!.text.endsWith(`"data":${FORM}}`));
  }),
);

Deno.test(
  "outbox in PostgreSQL: emit refuses invalid headers and versions, and the service accepts its largest event",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), long = "x".repeat(4_096);
    const emit = (...parts: unknown[]): Promise<unknown> =>
      app.rows(
        `select pylota.emit(${HEAD}, $1, headers => $2, versions => $3)`,
        parts.map((part) => JSON.stringify(part)),
      );
    const many = <T>(length: number, value: T): Record<string, T> =>
      Object.fromEntries(Array.from({ length }, (_, i) => [`v${i}`, value]));
    const refused: Record<string, string>[] = [
      ...["", " a", "é", "a\n", "\0", `${long}x`].map((a) => ({ a })),
      ...["a b", "Webhook-Id", "Authorization"].map((name) => ({ [name]: "1" })),
      { a: "1", A: "2" },
      many(21, "1"),
      many(2, long),
    ];
    for (const headers of refused) assert.notDeepEqual(checkEventHeaders(headers), []);
    for (const headers of [...refused, [], "{}", { a: 1 }, { a: null }]) {
      await assert.rejects(emit({}, headers, null), /its headers/, JSON.stringify(headers));
    }
    for (const versions of [[], { "a b": {} }, { v1: "{}" }, many(51, {})]) {
      await assert.rejects(emit({}, null, versions), /its versions/);
    }
    for (const headers of [SHOP, null]) {
      await assert.rejects(emit([{}, SHOP, null], headers, null), /its data is not a JSON object/);
    }
    const headers = { ...many(19, "1"), long }, versions = many(50, {});
    const room = 524_086 - '"owner":"order-1",order.paid'.length -
      JSON.stringify([{ a: "" }, headers, versions]).length - 532;
    await assert.rejects(
      emit({ a: "x".repeat(room + 1) }, headers, versions),
      /with its headers and versions/,
    );
    await emit({ a: "x".repeat(room) }, headers, versions);
    await listVersions(w, Object.keys(versions));
    const [row] = await app.rows("select size from pylota.outbox"), sent: string[] = [];
    w.relay({ send: (events) => (sent.push(...events), w.send(events)) });
    assert.equal((await w.all(1))[0]!.forms!.length, 50);
    assert.ok(sent[0]!.length <= Number(row!.size));
  }),
);

Deno.test(
  "outbox in PostgreSQL: each suggested correction keeps the rest of the event, and so does its retained copy",
  postgres,
  outbox(async (w) => {
    await listVersions(w);
    const app = await w.open();
    await app.run(`select pylota.emit('customer_42', 'order-1', 'order.payd', '{}', channels => '{eu}',
        headers => '{"Via-A": "a"}', versions => '{"v0": {}}');
      update pylota.outbox set data = '{"n": 1}'`);
    // As an older outbox takes it. The triggers would refuse it.
    const addReservedHeader = `set session_replication_role = replica;
      update pylota.outbox set data = replace(data::text, 'Via-A', 'Via')::json;
      reset session_replication_role`;
    const fixes = {
      "order.payd": "order.paid",
      "headers.Via": '"X-Shop": "7"',
      "versions.v0": `"v1": ${FORM}`,
    };
    for (const [cause, fix] of Object.entries(fixes)) {
      if (cause === "headers.Via") await app.run(addReservedHeader);
      const relay = w.relay();
      const event = await eventually(
        cause,
        async () => (await readState(app)).refused.events.find(({ message }) => message.includes(cause)),
      );
      await relay.stop();
      assert.match(event.type, /^order\.\w+$/);
      await app.run(correction(event).replace("…", fix));
    }
    const relay = w.relay(), { data, channels, headers, forms } = (await w.all(1))[0]!;
    assert.deepEqual([data, channels, headers, forms], [{ n: 1 }, ["eu"], SHOP, [FORM]]);
    await drained(app);
    await relay.stop();
    const queue = await queueOver(await w.open(), w.api.services.outboxes.service);
    await eventually("it has the turn", () => queue.take("none"));
    await queue.requeue([], []);
    const again = JSON.parse(jsonOf((await queue.take("due"))![0]!));
    assert.deepEqual([again.headers, again.versions], [SHOP, { v1: JSON.parse(FORM) }]);
  }),
);
