/** Every way to emit from JavaScript sends a Set and a Map whole, and warns of what JSON loses. */
import assert from "node:assert/strict";
import { runInNewContext } from "node:vm";
import { Pylota, stringify } from "../../../clients/js/index.js";
import { makeOutbox } from "../../../mod.ts";
import { type Json, withApi } from "../../routes/api/support.ts";
import { TENANT, TYPE, withRig } from "../../runtimes/workers/outbox/support/rig.ts";

const circular = new Set<unknown>();
circular.add(circular);

const CASES: [value: unknown, sent: unknown, warning?: RegExp][] = [
  [new Set(["gift"]), ["gift"]],
  [new Map([["a1", new Set([new Map([[7, 3]])])]]), { a1: [{ 7: 3 }] }],
  [runInNewContext("new Set([1])"), [1]],
  [new Map([["__proto__", 1]]), JSON.parse('{"__proto__":1}')],
  [new Map([[new Date(0), 1]]), { "1970-01-01T00:00:00.000Z": 1 }],
  [Object.assign(new Set([1]), { toJSON: () => "own" }), "own"],
  [Object.assign(new Map(), { a: 1 }), { a: 1 }],
  [Object.assign(new Map([["a", 2], ["b", 3]]), { a: 1, c: 4 }), { a: 2, b: 3, c: 4 }],
  [Object.assign(new Set([1]), { a: 1 }), [1], /properties are left out/],
  [new Set([2n ** 64n]), ["18446744073709551616"]],
  [[{}, [], null, true, { absent: undefined }], [{}, [], null, true, {}]],
  [new Map<unknown, number>([[1, 1], ["1", 2]]), [[1, 1], ["1", 2]], /array of \[key, value\]/],
  [new Map([[{ id: 1 }, 2]]), [[{ id: 1 }, 2]], /array of \[key, value\]/],
  [circular, {}, /circular/],
  [new Set(["é".repeat(300_000)]), {}, /over 523776 bytes/],
  [new Date(""), null, /invalid Date/],
  [Object.assign(new Error("lost"), { code: 1 }), { code: 1 }, /type Error/],
  [Promise.resolve(1), {}, /type Promise/],
  [new Map([[1, 1]]).keys(), {}, /type Map Iterator/],
  [new (class Money {})(), {}, /without public fields/],
  [[Object.create(null), runInNewContext("({})")], [{}, {}]],
  [() => 1, undefined, /type Function/],
];

/** @param emit returns the data as it was stored or sent */
async function checkCases(way: string, emit: (data: object) => Json): Promise<void> {
  const { warn } = console, warnings: string[] = [];
  console.warn = (text: string) => warnings.push(text);
  try {
    for (const [i, [value, sent, warning]] of CASES.entries()) {
      const field = `${way}_${i}`;
      assert.deepEqual((await emit({ [field]: value }))[field], sent, field);
      await emit({ [field]: value });
      assert.equal(warnings.length, warning ? 1 : 0, field);
      if (warning) assert.match(warnings.pop()!, new RegExp(`"${field}".*${warning.source}`));
    }
    assert.deepEqual(await emit(new Map([[way, NaN]])), { [way]: null });
    assert.match(warnings.join(), /is NaN, and is sent as null/);
  } finally {
    console.warn = warn;
  }
}

Deno.test(
  "client and library: send, sendBatch and append store collections, and warn once of a loss",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop"), type = "order.paid";
    const fetch = (url: unknown, init?: RequestInit) => api.fetch(new Request(url as string, init));
    const hooks = new Pylota(key, { url: "http://api.example.com", fetch });
    const stored = async ({ event }: Json): Promise<Json> =>
      (await api.call("GET", `/v1/events/${event.id}`, { key })).body.data;
    await checkCases("send", async (data) => stored(await hooks.send(tenant, type, data)));
    await checkCases("batch", async (data) => stored((await hooks.sendBatch([{ tenant, type, data }]))[0]));
    const kv = api.kv as Deno.Kv, outbox = makeOutbox(kv);
    await checkCases("append", async (data) => {
      const operation = kv.atomic(),
        event = await outbox.append(operation, { tenant, owner: "a", type, data });
      assert.ok((await outbox.commit(operation)).ok);
      return stored({ event });
    });
  }, { unknownTypes: "register" }),
);

Deno.test(
  "outbox: a Durable Object sends collections, and warns once of a loss",
  withRig((rig) =>
    checkCases("emit", async (data) => {
      rig.outbox.emit(TENANT, TYPE, data);
      await rig.advance(1);
      return rig.requests.at(-1)!.events[0].data;
    })
  ),
);

Deno.test("client: stringify writes collections for the PostgreSQL outbox, and warns once of a loss", () =>
  checkCases("stringify", (data) => JSON.parse(stringify(data))));
