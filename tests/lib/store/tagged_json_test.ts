import assert from "node:assert/strict";
import { serializeForKv } from "../../../lib/store/drivers/v8_values.ts";
import { fromTaggedJson, toTaggedJson } from "../../../lib/store/drivers/tagged_json.ts";
import { v8Bytes } from "../../../runtimes/workers/store/v8_bytes.ts";
import { fc } from "../../support/runs.ts";

const name = fc.oneof(
  fc.constantFrom("$", "v", "__proto__", "toJSON", "7", ""),
  fc.string({ unit: "binary" }),
);
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(undefined, null, true, -0, NaN, '{"$":"undefined"}', "\ud800", "bytes"),
    fc.double(),
    fc.integer(),
    fc.bigInt(),
    fc.string({ unit: "binary" }),
    fc.uint8Array(),
    fc.date({ noInvalidDate: true }),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.array(fc.tuple(name, tie("value")), { maxLength: 4 }).map(Object.fromEntries),
    fc.array(fc.tuple(name, tie("value")), { maxLength: 2 }).map((entries) => new Map(entries)),
    fc.array(name, { maxLength: 2 }).map((items) => new Set(items)),
  ),
}));

Deno.test("tagged JSON: a value comes back as it was, and is not changed itself", async () => {
  await fc.assert(
    fc.property(value, (given) => {
      const before = structuredClone(given), stored = toTaggedJson(given);
      assert.ok(stored.json.isWellFormed(), "SQLite keeps text as UTF-8");
      assert.deepEqual(fromTaggedJson(stored), before);
      assert.deepEqual(given, before);
    }),
    { numRuns: 1_000 },
  );
});

Deno.test("tagged JSON: the stored form stays as it is", () => {
  const row = { id: "a", body: Uint8Array.of(1, 2), next: undefined, more: [Uint8Array.of(3), 5n, { $: 1 }] };
  assert.deepEqual(toTaggedJson(row), {
    json: '{"id":"a","body":{"$":"bytes","v":[0,2]},"next":{"$":"undefined"},' +
      '"more":[{"$":"bytes","v":[2,1]},{"$":"bigint","v":"5"},{"$":"object","v":[["$",1]]}]}',
    bytes: Uint8Array.of(1, 2, 3),
  });
});

Deno.test("tagged JSON: what it cannot keep or did not write is refused", () => {
  for (const odd of [() => {}, Symbol(), /a/, new Float64Array(1), { nested: new Error() }]) {
    assert.throws(() => toTaggedJson(odd), /could not be cloned/);
  }
  assert.throws(() => fromTaggedJson({ json: '{"$":"later"}', bytes: null }), /unknown tag/);
  assert.throws(
    () => fromTaggedJson({ json: '{"$":"bytes","v":[0,2]}', bytes: Uint8Array.of(1) }),
    /outside/,
  );
});

Deno.test("workers store: it never counts a value as larger than Deno KV does", async () => {
  await fc.assert(
    fc.property(value, (given) => assert.ok(v8Bytes(given) <= serializeForKv(given).length)),
    { numRuns: 1_000 },
  );
});
