import assert from "node:assert/strict";
import { buildEnvelope } from "../../../lib/events/envelope.ts";
import { readJson } from "../../../lib/json/json.ts";
import { MAX_LARGE_PAYLOAD_BYTES } from "../../../lib/limits.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { contentOf, originalBody } from "../../../lib/sources/content.ts";
import { forwardable } from "../../../lib/sources/identify.ts";
import { fc } from "../../support/runs.ts";

const FORM = "application/x-www-form-urlencoded";
const HEAD = { id: "e", type: "t", occurredAt: 0, tenant: null, identity: null, sequence: null };

async function roundTrip(sent, type) {
  const body = typeof sent === "string" ? new TextEncoder().encode(sent) : sent;
  const { data, raw_type, original, fields } = await contentOf(body, type, [".a.id"], UNBOUNDED.run);
  const envelope = buildEnvelope({ ...HEAD, data }, MAX_LARGE_PAYLOAD_BYTES);
  assert.deepEqual(originalBody(envelope, raw_type, original), body);
  return [readJson(new TextDecoder().decode(envelope)).value.data, fields.get(".a.id")];
}

Deno.test("O3: any body of a provider makes a valid envelope, and comes back byte for byte", async () => {
  const edge = fc.constantFrom("", "\n", " \r\n", "\ufeff", "\0", "}", "payload=");
  const text = fc.tuple(edge, fc.oneof(fc.json(), fc.string({ unit: "binary" })), edge).map((parts) =>
    parts.join("")
  );
  const type = fc.constantFrom("application/json", FORM, undefined);
  await fc.assert(
    fc.property(
      fc.oneof(text, fc.uint8Array()),
      type,
      async (body, type) => void await roundTrip(body, type),
    ),
  );
});

Deno.test("source content: JSON and forms become data, and odd JSON still gives its fields", async () => {
  const json = '{"a":{"id":"7"}}', data = JSON.parse(json);
  assert.deepEqual(await roundTrip(` ${json}\r\n`, FORM), [data, "7"]);
  assert.deepEqual(await roundTrip(`payload=${encodeURIComponent(json)}`, FORM), [data, "7"]);
  assert.deepEqual(await roundTrip("a=1+2&b=%C3%A4&b=", FORM), [{ a: "1 2", b: ["ä", ""] }, undefined]);
  for (const odd of ['"b":1,"b":2', '"b":"\\ud83d"', `"b":${"[".repeat(63)}${"]".repeat(63)}`]) {
    const text = `{${odd},"a":{"id":7}}`;
    assert.deepEqual(await roundTrip(text, "application/json"), [text, "7"]);
  }
  const large = `payload=${encodeURIComponent(JSON.stringify({ ...data, b: "b".repeat(4_000_000) }))}`;
  assert.deepEqual(await roundTrip(large, FORM), [large, "7"]);
  for (const text of ["", "a&".repeat(1_001)]) assert.equal((await roundTrip(text, text && FORM))[0], text);
});

Deno.test("source content: a forwarded header is ASCII", () => {
  assert.equal(forwardable("a b\t\xc3\xa4€"), "a b%09%C3%A4%E2%82%AC");
});
