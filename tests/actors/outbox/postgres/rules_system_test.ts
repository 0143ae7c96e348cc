/** `pylota.emit` refuses at once what the API would refuse later, and nothing else. */
import assert from "node:assert/strict";
import { typeNameProblem } from "../../../../lib/events/type_names.ts";
import { customOwner } from "../../../../actors/outbox/custom_owner.ts";
import { envelopeHead } from "../../../../lib/events/envelope.ts";
import { ApiError } from "../../../../lib/errors.ts";
import type { TenantId } from "../../../../lib/ids.ts";
import { givenId, tenantRef } from "../../../../lib/json/id_schemas.ts";
import { MAX_ENVELOPE_BYTES } from "../../../../lib/limits.ts";
import { PgError } from "../../../../lib/postgres/connection.ts";
import { isReserved } from "../../../../actors/event_types/catalogue.ts";
import { catalogue } from "../../../../actors/owner_kinds.ts";
import { serializeEvent } from "../../../../clients/js/internal/outbox/event.js";
import { reservedPattern } from "../../../../lib/http/event_headers.ts";
import { readJson } from "../../../../lib/json/json.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";

const ULID = "01K6H0Q2V9ZC3M5N7P9R1S3T5V";
/** Each is given as a tenant, an owner, a type and an id. */
const TEXTS = [
  "",
  "a",
  " ",
  "customer_42",
  "order.paid",
  "order.paid\n",
  "Order.paid",
  "order..paid",
  "a.b.c_1",
  "PAYMENT.CAPTURE-2",
  "orders/create",
  "jira:issue_created",
  "order.*",
  "a[b]^`",
  "\u212a",
  ".",
  "..",
  "...",
  "./..",
  `ten_${ULID}`,
  `ten_${ULID}\n`,
  `ten_${ULID}X`,
  `ten_8${ULID.slice(1)}`,
  "ten_1",
  "ten_\n1",
  "tenant",
  "tab\there",
  "line\n",
  "\u0001",
  "\u001f",
  "del\u007f",
  "c1\u0085",
  "c1\u009f",
  "no\u00a0break",
  "\u{1F600}",
  "é".repeat(127),
  "é".repeat(128),
  "é".repeat(129),
  "x".repeat(255),
  "x".repeat(256),
  "x".repeat(257),
  `a.${"x".repeat(126)}`,
  `a.${"x".repeat(127)}`,
  "'; drop table orders; --",
  "\\",
  "%s",
];

function takesOwner(text: string): boolean {
  try {
    customOwner("" as TenantId, text);
    return true;
  } catch (error) {
    assert.ok(error instanceof ApiError);
    return false;
  }
}

Deno.test(
  "outbox in PostgreSQL: emit has the API's rules for tenants, owners, types and ids",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const takes = async (work: Promise<unknown>): Promise<boolean> => {
      try {
        await work;
        return true;
      } catch (error) {
        assert.ok(
          error instanceof PgError && error.code === "22023" && error.hint !== undefined,
          String(error),
        );
        return false;
      }
    };
    for (const text of TEXTS) {
      const shown = JSON.stringify(text);
      assert.equal(
        await takes(emit(app, "o", {}, { tenant: text })),
        tenantRef.safeParse(text).success,
        `tenant ${shown}`,
      );
      assert.equal(await takes(emit(app, text)), takesOwner(text), `owner ${shown}`);
      const isType = typeNameProblem(text) === null;
      assert.equal(await takes(emit(app, "o", {}, { type: text })), isType, `type ${shown}`);
      assert.equal(
        await takes(emit(app, "o", {}, { id: text })),
        givenId.safeParse(text).success,
        `id ${shown}`,
      );
    }
    for (const data of ["[]", "1", "null", '"{}"']) {
      assert.equal(await takes(emit(app, "o", data)), false, data);
    }
    for (const nothing of ["null, 'o', 'a.b', '{}'", "'t', 'o', null, '{}'", "'t', 'o', 'a.b', null"]) {
      assert.equal(await takes(app.run(`select pylota.emit(${nothing})`)), false, nothing);
    }
  }),
);

Deno.test(
  "outbox in PostgreSQL: emit takes data up to the size that the service takes",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), type = "order.paid";
    const head = {
      id: `evt_${ULID}`,
      type,
      occurredAt: 0,
      tenant: `ten_${ULID}`,
      identity: null,
      owner: "order-1",
      sequence: 1,
    };
    const most = MAX_ENVELOPE_BYTES - envelopeHead(head).length - "}".length;
    const data = (bytes: number) => `{"é":"${"x".repeat(bytes - '{"é":""}'.length - 1)}"}`;
    await emit(app, "order-1", data(most));
    await assert.rejects(emit(app, "order-1", data(most + 1)), /too much/);
    w.relay();
    await w.all(1);
  }),
);

const nested = (levels: number, inner = "1"): string => '{"a":'.repeat(levels) + inner + "}".repeat(levels);
const JSON_TEXTS = [
  ...[60, 61, 62, 70].map((levels) => nested(levels)),
  ...["[]", "{}", '"[{"'].flatMap((inner) => [nested(60, inner), nested(61, inner)]),
  '{"a":1,"a":1}',
  '{"list":[{"a":{},"b":2,"a":3}]}',
  '{"a":{"a":1},"b":{"a":1}}',
  '{"1e5":1e999999,"1e6":[-2.5E-99999 ]}',
  String.raw`{"a":1,"\u0061":2}`,
  String.raw`{"\u00e9":1,"\u00e9":2}`,
  String.raw`{"\u00e9":1,"\u00e8":2,"\\u00e9":3,"\u0000":"\u0022\""}`,
  String.raw`{"a":"\u0022","a":""}`,
  String.raw`{"a":"\ud83d\uDE00 \\ud83d"}`,
  String.raw`{"a":"\ud83d"}`,
  String.raw`{"a":"\\\ude00"}`,
  String.raw`{"a":"\ud83d \ude00"}`,
];

/** Whether the service reads a batch of one event with this member. */
function serviceReads(member: string): boolean {
  try {
    readJson(`{"events":[{${member}}]}`);
    return true;
  } catch (error) {
    assert.ok(error instanceof ApiError);
    return false;
  }
}

Deno.test(
  "outbox in PostgreSQL: emit has the API's rules for depth, repeated keys and surrogates",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    const takes = (more: string, text: string): Promise<boolean> =>
      app.rows(`select pylota.emit('customer_42', null, 'order.paid', ${more})`, [text]).then(
        () => true,
        (error) => (assert.match(error.message, /^Cannot emit the event: its JSON/), false),
      );
    for (const text of JSON_TEXTS) {
      const isData = serviceReads(`"data":${text}`), versions = `{"v1":${text}}`;
      assert.equal(await takes("$1", text), isData, text);
      assert.equal(await takes("$1, channels => array['eu']", text), isData, text);
      assert.equal(await takes("$1, priority => 'low'", text), isData, text);
      assert.equal(
        await takes("'{}', versions => $1", versions),
        serviceReads(`"versions":${versions}`),
        text,
      );
    }
    await assert.rejects(app.rows("update pylota.outbox set data = $1", [nested(62)]), /deeper than 61/);
  }),
);

Deno.test(
  "outbox: emit refuses the service's own types and its reserved headers, in SQL and in JavaScript",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    for (const type of catalogue.keys()) {
      const inSql = () => emit(app, "o", {}, { type }),
        inClient = () => serializeEvent("a", { type, data: {} });
      for (const call of [inSql, inClient]) {
        if (isReserved(type, catalogue)) await assert.rejects(async () => await call(), /is reserved/, type);
        else await call();
      }
    }
    for (const name of ["Connection", "x_real_ip", "Webhook.Id"]) {
      const headers = JSON.stringify({ [name]: "a" });
      const sql = "select pylota.emit('t', null, 'a.b', '{}', headers => $1)";
      await assert.rejects(app.rows(sql, [headers]), /is reserved/, name);
    }
    const [installed] = await app.rows("select prosrc from pg_proc where proname = 'count_extras'");
    assert.ok(installed.prosrc.includes(`'${reservedPattern()}'`), `outbox.sql needs: ${reservedPattern()}`);
  }),
);
