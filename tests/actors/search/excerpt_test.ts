/** The excerpt of a payload that a list shows. */
import assert from "node:assert/strict";
import { excerptOf } from "../../../lib/search/excerpt.ts";

const envelopeOf = (data: string): Uint8Array => new TextEncoder().encode(`{"id":"evt_1","data":${data}}`);

const CASES: [reason: string, data: string, owner: string, lead: string, rest: string][] = [
  ["the owner leads, and is not repeated", '{"id":"inv_7","amount":5}', "inv_7", "inv_7", "amount:5"],
  ["without an owner, a first id leads", '{"order_id":7,"paid":true}', "", "7", "paid:true"],
  ["nested values count, and empty ones do not", '{"a":{"b":null,"c":"","d":[1,2]}}', "", "", "d:1 2"],
  ["a large number keeps its digits", '{"n":12345678901234567891}', "", "", "n:12345678901234567891"],
  ["escapes are decoded", '{"name":"Zo\\u00eb \\"Z\\""}', "", "", 'name:Zoë "Z"'],
  ["internal ids are left out", `{"webhook_id":"whk_${"0".repeat(26)}","n":1}`, "", "", "n:1"],
  ["a long value is shortened", `"${"x".repeat(9_000)}"`, "", "", `${"x".repeat(48)}…`],
];

Deno.test("excerpt: it has the payload's first values", () => {
  for (const [reason, data, owner, lead, rest] of CASES) {
    assert.deepEqual(excerptOf(envelopeOf(data), owner), { lead, rest }, reason);
  }
});

Deno.test("excerpt: a payload that is cut at any byte neither throws nor shows a part of a number", () => {
  const envelope = envelopeOf('{"a":"x\\n\\\\😀\\"","n":7654321}'),
    escaped = envelopeOf('{"a":"\\u00eb\\ud83d\\ude00"}');
  for (let end = envelope.indexOf(0x7b, 1); end <= envelope.length; end++) {
    assert.doesNotMatch(excerptOf(envelope.subarray(0, end), "").rest, /7(?!654321)/);
    assert.doesNotMatch(excerptOf(escaped.subarray(0, end), "").rest, /u/);
  }
});
