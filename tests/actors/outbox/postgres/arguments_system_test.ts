/** `pylota.emit` takes its arguments in the types that applications have, and no call is ambiguous. */
import assert from "node:assert/strict";
import { installSql } from "../../../../cli/commands/outbox.ts";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { psql } from "../../../support/psql.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";
import { releasedSql } from "./released_sql.ts";

const UUID = "0b9e6c1e-52d4-4a7f-8c3b-7d1f0e2a9c44";
/** jsonb would sort its keys, and change its spaces and its number. */
const WRITTEN = '{"z":1e2,  "a":42.50}', NORMALIZED = '{"a": 42.50, "z": 100}';

/** An expression, and the text that is stored for it. */
const KEYS: [string, string][] = [
  ["'plain'", "plain"],
  ["'plain'::text", "plain"],
  ["'plain'::varchar(9)", "plain"],
  ["'padded'::char(9)", "padded"],
  ["'Plain'::citext", "Plain"],
  [`'${UUID.toUpperCase()}'::uuid`, UUID],
  [`'${UUID}'::account_id`, UUID],
  ["7::smallint", "7"],
  ["-7", "-7"],
  ["9007199254740993", "9007199254740993"],
  ["7::order_id", "7"],
  ["700.00", "700"],
  ["'order.paid'::kind::text", "order.paid"],
];
const DATA: [string, string][] = [
  [`'${WRITTEN}'`, WRITTEN],
  [`'${WRITTEN}'::json`, WRITTEN],
  [`'${WRITTEN}'::jsonb`, NORMALIZED],
];
const TYPES = [
  "'order.paid'",
  "'order.paid'::text",
  "'order.paid'::varchar",
  "'order.paid'::char(20)",
  "'order.paid'::kind::text",
];

/** Makes the calls, and returns their rows in order. */
async function stored(app: Connection, calls: readonly string[]): Promise<(string | null)[][]> {
  await app.run(calls.map((call) => `select pylota.emit(${call});`).join("\n"));
  const rows = await app.rows(`with taken as (delete from pylota.outbox returning *)
    select tenant, owner, type, data, event_id from taken order by place`);
  return rows.map((row) => Object.values(row));
}

Deno.test(
  "outbox in PostgreSQL: emit takes ids and data of any usual type, in any mix, and keeps a literal's text",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await app.run("create extension citext; create domain account_id uuid; create domain order_id bigint");
    await app.run("create type kind as enum ('order.paid')");
    const optional: [string, string | null][] = [...KEYS, ["null", null], ["null::uuid", null]];
    const calls: string[] = [], expected: (string | null)[][] = [];
    for (const [t, tenant] of KEYS.entries()) {
      for (const [o, owner] of optional.entries()) {
        for (const [d, data] of DATA.entries()) {
          const id = optional[(5 * t + o + 3 * d) % optional.length]!,
            type = TYPES[(t + o + d) % TYPES.length];
          calls.push(
            `${tenant[0]}, ${owner[0]}, ${type}, ${data[0]}, ${id[0]}`,
            `data => ${data[0]}, type => ${type}, owner => ${owner[0]}, tenant => ${tenant[0]}`,
          );
          const row = [tenant[1], owner[1], "order.paid", data[1]];
          expected.push([...row, id[1]], [...row, null]);
        }
      }
    }
    const rows = await stored(app, calls);
    for (const [i, call] of calls.entries()) assert.deepEqual(rows[i], expected[i], call);
  }),
);

Deno.test(
  "outbox in PostgreSQL: an untyped parameter for data is json, so drivers serialize objects for it",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const typesOf = async (call: string) => {
      await app.run(`deallocate all; prepare call as select pylota.emit(${call})`);
      return (await app.rows("select parameter_types from pg_prepared_statements"))[0]!.parameter_types;
    };
    assert.equal(await typesOf("$1, $2, $3, $4, $5"), "{text,text,text,json,text}");
    assert.equal(await typesOf("$1::uuid, $2::int, $3, $4"), "{uuid,integer,text,json}");
    assert.equal(await typesOf("$1, $2, $3::varchar, $4"), '{text,text,"character varying",json}');
  }),
);

Deno.test(
  "outbox in PostgreSQL: implicit casts that a database has added make no call ambiguous",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    for (
      const cast of [
        "integer as text",
        "uuid as text",
        "varchar as json",
        "varchar as jsonb",
        "varchar as uuid",
      ]
    ) {
      await app.run(`create cast (${cast}) with inout as implicit`);
    }
    await app.run(sql);
    assert.deepEqual(
      await stored(app, [
        `1, 2::smallint, 'order.paid', '${WRITTEN}', 3::bigint`,
        `'a'::varchar, '${UUID}'::uuid, 'order.paid'::varchar, '${WRITTEN}'::varchar`,
      ]),
      [["1", "2", "order.paid", WRITTEN, "3"], ["a", UUID, "order.paid", WRITTEN, null]],
    );
  }),
);

Deno.test(
  "outbox in PostgreSQL: where public may execute nothing, install lets the application emit and nobody else",
  postgres,
  outbox(async (w) => {
    await psql(
      w.server.url(),
      `drop schema pylota cascade;
      create role installer login; create role shop login; create role carrier login;
      grant create on database postgres to installer`,
    );
    const as = (role: string) => w.server.url("postgres", role);
    await psql(as("installer"), "alter default privileges revoke execute on functions from public");
    const install = installSql({ application: "shop", relay: "carrier" });
    const calls = [
      "'a', 'b', 'order.paid', '{}'",
      `'${UUID}'::uuid, 1, 'order.paid', jsonb_build_object('n', 1)`,
    ];
    const other = await w.open(as("carrier"));
    for (const before of ["", "revoke execute on all functions in schema pylota from public, shop;"]) {
      await psql(as("installer"), before + install);
      for (const call of calls) {
        await psql(as("shop"), `select pylota.emit(${call})`);
        await assert.rejects(other.run(`select pylota.emit(${call})`), { code: "42501" });
      }
    }
    w.relay({ url: as("carrier") });
    await w.all(4);
  }),
);

Deno.test(
  "outbox in PostgreSQL: an upgrade keeps waiting rows, grants on the old signature and prepared statements",
  postgres,
  outbox(async (w) => {
    const admin = await w.open();
    await admin.run(`drop schema pylota cascade; ${await releasedSql()}
      create role shop login; create role reader; grant usage on schema pylota to shop, reader;
      revoke execute on all functions in schema pylota from public;
      grant execute on function pylota.emit(text, text, text, json, text) to shop`);
    const [app, busy] = await Promise.all([w.open(w.server.url("postgres", "shop")), w.open()]);
    await app.prepare("emit", "select pylota.emit($1, $2, 'order.paid', $3)");
    await app.call("emit", ["a", "order-1", '{"n":1}']);
    await busy.run("begin");
    await emit(busy, "order-2", { n: 3 });

    await Promise.all([admin.run(installSql({})), busy.run("commit")]);
    await app.call("emit", ["a", "order-1", '{"n":2}']);
    await app.run(`select pylota.emit(1, 2, 'order.paid', '{"n":4}'::jsonb)`);
    await assert.rejects(admin.run("set role reader; select pylota.emit(1, 2, 'a.b', '{}')"), {
      code: "42501",
    });
    w.relay();
    assert.deepEqual((await w.all(4)).map(({ data }) => data.n).sort(), [1, 2, 3, 4]);
  }),
);
