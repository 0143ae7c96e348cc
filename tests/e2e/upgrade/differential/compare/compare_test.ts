/** The rules by which the differential test tells a break from a compatible change. */
import assert from "node:assert/strict";
import { compare, unexpectedEnds } from "./compare.ts";

const printed = (stdout, stderr = "", exit = 0) => ({
  failed: exit !== 0,
  result: { exit },
  streams: { stdout, stderr },
});
const returned = (result) => ({ failed: false, result });
const json = (value) => printed(JSON.stringify(value));
const refusal = (message, fix) => printed("", JSON.stringify({ error: { message, fix } }), 1);
const differences = (before, after, expectation = {}) =>
  compare([{ call: "a call", ...expectation, ...before }], [{ call: "a call", ...expectation, ...after }]);

const TABLE = "ID  STATE\na   enabled";

const COMPATIBLE = [
  ["other ids", printed("evt_01K00000000000000000000001"), printed("evt_01K0000000000000000000000Z")],
  ["other times", printed("2027-01-01T00:00:00.000Z in 3 ms"), printed("2027-02-03T04:05:06.789Z in 41 ms")],
  ["an added field", json({ a: [{ b: 1 }] }), json({ a: [{ b: 1, c: 2 }], d: 3 })],
  ["an added field of a body", returned({ body: '{"a":1}' }), returned({ body: '{"a":1,"b":2}' })],
  ["an added header", returned([{ headers: { a: "1" } }]), returned([{ headers: { a: "1", b: "2" } }])],
  ["an added labelled line", printed("url  a\nstate  b"), printed("url  a\nowner  c\nstate  b")],
  ["a last column", printed(TABLE), printed("ID    STATE     SINCE\na     enabled   today")],
  ["a last column of CSV", printed("a,b\n1,2"), printed("a,b,c\n1,2,3"), { stdout: "csv" }],
  ["an added field of YAML", printed("a:\n  b: 1"), printed("a:\n  c: 2\n  b: 1"), { stdout: "yaml" }],
  ["a new warning", printed("done"), printed("done", "warning: it is slow.")],
  ["a warning of two lines", printed("", "a\n b"), printed("", "warning: it is slow:\n  a\n  b\na\n b")],
  ["a label with a unit", printed("a\nb"), printed("a\nb\nTimeout (s): 15")],
  ["a new warning as JSON", json({}), printed("{}", '{"notice":"warning: it is slow."}')],
  ["a new warning in a result", json({ warnings: [] }), json({ warnings: [{ path: "a" }] })],
  ["other advice", refusal("It is gone.", "Look."), refusal("It is gone.", "Create it again.")],
  ["new advice", printed("It failed."), printed("It failed. Run pylota-webhooks doctor.\nSee docs/a.md.")],
  [
    "other help",
    printed("", "wrong\n\npylota-webhooks send [options]: sends\n  --a", 2),
    printed("", "wrong\n\npylota-webhooks send [options]: sends it\n  --b", 2),
  ],
  ["input that was refused", printed("", "no such option", 2), printed("done")],
  ["a longer catalogue", printed("b\nc"), printed("c\na\nb"), { grows: true }],
];

const BREAKS = [
  ["another exit code", printed("", "", 3), printed("", "", 4)],
  ["a new failure", printed("done"), printed("done", "", 1)],
  ["a check that no longer fails", printed("", "unset", 1), printed("done"), { kind: "check" }],
  ["a lost field", json({ a: { b: null } }), json({ a: {} })],
  ["another type", json({ a: 1 }), json({ a: "1" })],
  ["another item", json({ a: [1] }), json({ a: [1, 2] })],
  ["another order", json([1, 2]), json([2, 1])],
  ["a number's spelling", returned({ body: '{"a":42.50}' }), returned({ body: '{"a":42.5}' })],
  ["a header's spelling", returned({ headers: { "X-A": "1" } }), returned({ headers: { "x-a": "1" } })],
  [
    "another kind of id",
    printed("evt_01K00000000000000000000001"),
    printed("msg_01K00000000000000000000001"),
  ],
  ["a measurement's type", json({ duration_ms: 1 }), json({ duration_ms: null })],
  ["another cell", printed(TABLE), printed("ID  STATE\na   healthy")],
  ["another row", printed(TABLE), printed(`${TABLE}\nb   enabled`)],
  ["a column in between", printed(TABLE), printed("ID  URL  STATE\na   b    enabled")],
  ["lines in another order", printed("a\nb"), printed("b\na")],
  ["a line beside a bare value", printed("secret"), printed("secret\nexpires: never")],
  ["a notice", json({}), printed("{}", '{"notice":"Service: a"}')],
  ["a warning on standard output", printed("done"), printed("warning: it is slow.\ndone")],
  ["a warning among fields", printed("a: 1\nb: 2"), printed("warning: careful\na: 1\nb: 2")],
  ["a line after a warning", printed(""), printed("", "warning: careful\nService: a")],
  ["another format of time", json({ at: "2027-01-01T00:00:00.000Z" }), json({ at: "2027-01-01 00:00:00" })],
  ["another quota", json({ quota_bytes: 1000 }), json({ quota_bytes: 1 })],
  ["another limit", printed("over 512000 bytes"), printed("over 1000 bytes")],
  ["another message before a link", printed("It is gone, see docs/a.md"), printed("Denied, see docs/a.md")],
  ["a lost warning", printed("", "warning: it is slow."), printed("")],
  ["output on the other stream", printed("done"), printed("", "done")],
  [
    "another result beside advice",
    printed("retrying 1; pylota-webhooks status shows it"),
    printed("retrying 2; pylota-webhooks status shows it"),
  ],
  ["another message", refusal("It is gone.", "Look."), refusal("It is lost.", "Look.")],
  ["a shorter catalogue", printed("a\nb"), printed("b"), { grows: true }],
];

Deno.test("differential: ids, times, additions, help, advice and newly accepted input pass", () => {
  for (const [name, ...pair] of COMPATIBLE) assert.deepEqual(differences(...pair), [], name);
});

Deno.test("differential: any other difference is reported", () => {
  for (const [name, ...pair] of BREAKS) assert.notDeepEqual(differences(...pair), [], name);
  assert.equal(compare([{ call: "a call", ...printed("") }], []).length, 1);
});

Deno.test("differential: advice that JSON has in a field may also change in the text", () => {
  const outcomes = (fix) => [
    { call: "get --json", ...refusal("It is gone.", fix) },
    { call: "get", ...printed("", `It is gone. ${fix}`, 1) },
  ];
  assert.deepEqual(compare(outcomes("Look again."), outcomes("Create it.")), []);
});

Deno.test("differential: a call that ends otherwise than the script expects is a fault, even if both agree", () => {
  const failing = { call: "a call", ...printed("", "mistyped", 2) },
    working = { call: "a call", ...printed("") };
  assert.equal(unexpectedEnds([failing], [failing]).length, 1);
  assert.equal(unexpectedEnds([working], [{ ...working, kind: "invalid" }]).length, 1);
  assert.deepEqual(unexpectedEnds([failing], [{ ...working, kind: "invalid" }]), []);
});
