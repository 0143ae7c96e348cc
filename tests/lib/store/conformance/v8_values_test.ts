/** The bytes of a PostgreSQL row that is not plain data are the same on every runtime and in every release. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { deserialize } from "node:v8";
import { decodeValue, encodeValue } from "../../../../lib/store/drivers/postgres/values.ts";
import { VALUES } from "./values.ts";

/** What release 0.4.0 wrote on Deno 2.9.6. */
const RELEASED: [value: unknown, hex: string][] = [
  [{ absent: undefined, text: "é€" }, "56ff0f6f2206616273656e745f2204746578746304e900ac207b02"],
  [{ body: Uint8Array.of(1, 2, 3) }, "56ff0f6f2204626f64795c01030102037b01"],
  [{ doubles: Float64Array.of(1.5) }, "56ff0f6f2207646f75626c65735c0808000000000000f83f7b01"],
  [[2n ** 64n, NaN], "56ff0f41025a20000000000000000001000000000000004e000000000000f87f240002"],
  [new Map([["m", new Set([1])]]), "56ff0f3b22016d2749022c013a02"],
];

test("V8 values: a row has the bytes that the last release wrote, and those are read", () => {
  for (const [value, hex] of RELEASED) {
    assert.equal(encodeValue(value).toString("hex"), hex);
    assert.deepEqual(decodeValue(Buffer.from(hex, "hex")), value);
  }
});

test("V8 values: a row in format 16 is read, and one in a later format is an error", () => {
  for (const [value, hex] of RELEASED) {
    assert.deepEqual(decodeValue(Buffer.from(hex.replace(/^56ff0f/, "56ff10"), "hex")), value);
    assert.throws(() => decodeValue(Buffer.from(hex.replace(/^56ff0f/, "56ff7f"), "hex")));
  }
});

test("V8 values: every kind of value comes back, also as releases read it", () => {
  for (const value of VALUES) {
    const bytes = encodeValue(value);
    assert.deepEqual(decodeValue(bytes), value);
    if (bytes[0] === 0x56) assert.deepEqual(deserialize(bytes.subarray(1)), value);
  }
});

test("V8 values: bytes inside a value share no memory with the row", () => {
  const { body } = decodeValue(encodeValue({ body: Uint8Array.of(1, 2, 3) })) as { body: Uint8Array };
  assert.equal(body.buffer.byteLength, 3);
});
