/** Every way to emit from JavaScript sends a Set and a Map whole, and refuses what JSON would lose. */
import assert from "node:assert/strict";
import { runInNewContext } from "node:vm";
import { Pylota, stringify } from "../../../clients/js/index.js";
import { makeOutbox } from "../../../mod.ts";
import { type Json, withApi } from "../../routes/api/support.ts";
import { TENANT, TYPE, withRig } from "../../runtimes/workers/outbox/support/rig.ts";

const circular = new Set<unknown>();
circular.add(circular);

const SENT: [value: unknown, sent: unknown][] = [
  [new Set(["gift"]), ["gift"]],
  [new Map([["a1", new Set([new Map([[7, 3]])])]]), { a1: [{ 7: 3 }] }],
  [runInNewContext("new Set([1])"), [1]],
  [new Map([["__proto__", 1]]), JSON.parse('{"__proto__":1}')],
  [new Map([[new Date(0), 1]]), { "1970-01-01T00:00:00.000Z": 1 }],
  [Object.assign(new Set([1]), { toJSON: () => "own" }), "own"],
  [Object.assign(new Error("kept"), { toJSON: () => "own" }), "own"],
  [Object.assign(new Map(), { a: 1 }), { a: 1 }],
  [Object.assign(new Map([["a", 2], ["b", 3]]), { a: 1, c: 4 }), { a: 2, b: 3, c: 4 }],
  [new Set([2n ** 64n, { id: 1n }]), ["18446744073709551616", { id: "1" }]],
  [[{}, [], null, true, { absent: undefined }], [{}, [], null, true, {}]],
  [[Object.create(null), runInNewContext("({})")], [{}, {}]],
  ['{"inside":1}', '{"inside":1}'],
];

const REFUSED: [value: unknown, problem: RegExp][] = [
  [Object.assign(new Set([1]), { a: 1 }), /field is a Set with properties/],
  [new Map<unknown, number>([[1, 1], ["1", 2]]), /field is a Map whose keys/],
  [new Map([[{ id: 1 }, 2]]), /field is a Map whose keys/],
  [new Map([["a", NaN]]), /a is NaN/],
  [new Set([new Date("")]), /element is an invalid Date/],
  [circular, /circular/],
  [new Date(""), /field is an invalid Date/],
  [Object.assign(new Error("lost"), { code: 1 }), /field is an Error/],
  [runInNewContext("new RangeError()"), /field is an Error/],
  [Promise.resolve(1), /field is a promise/],
  [Object.assign(Object.create({ then() {} }), { sql: "select 1" }), /field is a promise/],
  [new Map([[1, 1]]).keys(), /field is of type Map Iterator/],
  [/a/, /field is of type RegExp/],
  [new ArrayBuffer(1), /field is of type ArrayBuffer/],
  [new URLSearchParams("a=1"), /field is of type URLSearchParams/],
  [Symbol("a"), /field is of type Symbol/],
  [new (class Money {})(), /field is an instance .* without public fields/],
  [() => 1, /field is a function/],
];

/** @param emit returns the data as it was stored or sent */
async function checkCases(emit: (data: unknown) => Json): Promise<void> {
  for (const [field, sent] of SENT) assert.deepEqual(await emit({ field }), { field: sent });
  for (const [field, problem] of REFUSED) await assert.rejects(async () => await emit({ field }), problem);
}

/** The same for the ways that know which value is the event's data. */
async function checkData(emit: (data: unknown) => Json): Promise<void> {
  await checkCases(emit);
  for (const text of ['{"a":1}', " [1]"]) await assert.rejects(async () => await emit(text), /is JSON text/);
  for (const text of ["{name}", "7"]) assert.equal(await emit(text), text);
}

Deno.test(
  "client and library: send, sendBatch and append store collections, and refuse a loss",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop"), type = "order.paid";
    const fetch = (url: unknown, init?: RequestInit) => api.fetch(new Request(url as string, init));
    const hooks = new Pylota(key, { url: "http://api.example.com", fetch });
    const stored = async ({ event }: Json): Promise<Json> =>
      (await api.call("GET", `/v1/events/${event.id}`, { key })).body.data;
    await checkData(async (data) => stored(await hooks.send(tenant, type, data)));
    await checkData(async (data) => stored(await hooks.events.create({ tenant, type, data })));
    await checkData(async (data) => stored((await hooks.sendBatch([{ tenant, type, data }]))[0]));
    const kv = api.kv as Deno.Kv, outbox = makeOutbox(kv);
    await checkData(async (data) => {
      const operation = kv.atomic(),
        event = await outbox.append(operation, { tenant, owner: "a", type, data });
      assert.ok((await outbox.commit(operation)).ok);
      return stored({ event });
    });
  }, { unknownTypes: "register" }),
);

Deno.test(
  "outbox: a Durable Object sends collections, and refuses a loss",
  withRig((rig) =>
    checkData(async (data) => {
      rig.outbox.emit(TENANT, TYPE, data);
      await rig.advance(1);
      return rig.requests.at(-1)!.events[0].data;
    })
  ),
);

Deno.test("client: stringify writes collections for the PostgreSQL outbox, and refuses a loss", () =>
  checkCases((data) => JSON.parse(stringify(data))));
