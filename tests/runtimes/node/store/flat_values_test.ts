/** V8 itself is the oracle for the flat values that Node's store serializes without it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { deserializeValue, serializeForKv } from "../../../../lib/store/drivers/v8_values.ts";
import { serializeFlat } from "../../../../runtimes/node/store/flat_values.ts";
import { fc, runs } from "../../../support/runs.ts";

const latin1 = fc.uint8Array({ maxLength: 200, size: "max" }).map((bytes) =>
  Buffer.from(bytes).toString("latin1")
);
const edges = fc.constantFrom(
  null,
  true,
  false,
  -0,
  NaN,
  2 ** 31 - 1,
  2 ** 31,
  -(2 ** 31),
  -(2 ** 31) - 1,
  63,
  64,
);
const primitive = fc.oneof(edges, fc.integer(), fc.double(), latin1);
const name = fc.oneof(fc.string(), fc.constantFrom("0", "17", "__proto__"));
const flat = fc.oneof(
  primitive,
  fc.array(fc.tuple(name, primitive), { maxLength: 4 }).map(Object.fromEntries),
);

test("flat values: V8 reads back what was written", async () => {
  await fc.assert(
    fc.property(flat, (value) => assert.deepEqual(deserializeValue(serializeFlat(value)!), value)),
    runs(2_000),
  );
});

test("flat values: a row has the bytes that V8 writes", () => {
  const row = { id: "é".repeat(130), attempt: -3, at: 1_767_225_600_000, ok: true, dead: false, error: null };
  assert.deepEqual([...serializeFlat(row)!], [...serializeForKv(row)]);
});

test("flat values: anything else is left to V8", () => {
  const others = [
    undefined,
    1n,
    "€",
    [1],
    new Date(0),
    new Map(),
    { a: {} },
    { a: undefined },
    { "€": 1 },
    "a".repeat(1_100),
  ];
  for (const value of others) assert.equal(serializeFlat(value), null);
});

test("flat values: a value is whole or left to V8, at every length near the limit", () => {
  for (let length = 980; length < 1_060; length++) {
    const value = { a: "a".repeat(length), b: 0.5, c: 0.5, "": 0.5 }, bytes = serializeFlat(value);
    if (length === 980) assert.notEqual(bytes, null);
    if (bytes !== null) assert.deepEqual(deserializeValue(bytes), value);
  }
});
