/** The fields that code may return, and the functions that it may call. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MAX_CODE_LOG_CHARS, MAX_CODE_LOG_LINES } from "../../../../../lib/runtime/sandbox/limits.ts";
import { patientSandbox } from "../../../../support/sandbox.ts";
import { madeBy, orderOf, returning, textOf } from "../../../../actors/delivery/transform/code.ts";
import { check, checkBodies } from "./table.ts";

const FORM = "application/x-www-form-urlencoded";

test("code: a field does what it says, and a likely slip is an error that names it", () =>
  check("{}", [
    ["{ cancel: true }", "skipped"],
    ["{ body: 1, cancel: true }", "skipped"],
    ["{ body: 1, cancel: false }", "1"],
    ["{ body: 1, cancel: d.absent }", "1"],
    ["{ cancel: false }", /must return \{ body \}/],
    ["null", /must return \{ body \}/],
    ["{ body: 1, cancel: 'yes' }", /"cancel" must be true or false, not a string/],
    ["{ body: 1, cancel: 1 }", /"cancel" must be true or false, not a number/],
    ["{ body: 1, method: 'POST' }", "1"],
    ["{ body: 1, header: {} }", /"header". Did you mean "headers"/],
    ["{ body: 1, skip: true }", /"skip". Did you mean "cancel"/],
    ["{ payload: 1 }", /"payload". Did you mean "body"/],
    ["{ cancel: true, note: 1 }", "skipped"],
    ["{ body: { a: Promise.resolve() } }", /holds a promise/],
    ["{ body: [new Set([1]), new Map([['a', 2]])] }", '[[1],{"a":2}]'],
    ["{ body: new Map([[{}, 1], [{}, 2]]) }", /a Map whose keys are equal as text/],
  ]));

test("code: content types and forms", () =>
  check("{}", [
    ["{ body: [1], headers: { 'Content-Type': 'application/json' } }", "[1]"],
    [
      "{ body: '<a/>', headers: { 'CONTENT-TYPE': 'text/xml; charset=UTF-8' } }",
      "text/xml; charset=UTF-8|<a/>",
    ],
    ["{ body: [1], contentType: 'application/cloudevents+json' }", "application/cloudevents+json|[1]"],
    ["{ body: new URLSearchParams({ a: 'x y&é', b: 2 }) }", `${FORM}|a=x+y%26%C3%A9&b=2`],
    [`{ body: { a: [1, true], b: null, c: undefined }, contentType: '${FORM}' }`, `${FORM}|a=1&a=true&b=`],
    ["{ body: new TextEncoder().encode('é') }", "application/octet-stream|é"],
    [`{ body: { a: { b: 1 } }, contentType: '${FORM}' }`, /field "a" is nested/],
    ["{ body: new URLSearchParams({ a: {} }) }", /field "a" is an object/],
    ["{ body: new URLSearchParams(), contentType: 'application/json' }", /not as application\/json/],
    ["{ body: {}, contentType: 'text/xml' }", /must be a string/],
    ["{ body: '', contentType: 'text/plain; charset=latin1' }", /another charset/],
    ["{ body: '', contentType: 'text/plain;\\r\\nhost: a' }", /must be a media type/],
    ["{ body: '', contentType: 'a/b', headers: { 'content-type': 'a/c' } }", /given twice/],
  ]));

test("code: it may be async, and a promise that never settles is an error", async () => {
  const cases: [code: string, expected: RegExp][] = [
    ["export default async () => ({ body: await Promise.all([1, Promise.resolve(2)]) })", /^\[1,2\]$/],
    ["const n = await 3; export default () => ({ body: n })", /^3$/],
    ["export default async () => { await 0;\nthrow new Error('late') }", /^Error: late \(line 2\)$/],
    ["export default () => new Promise(() => {})", /never settles/],
    ["await new Promise(() => {}); export default () => ({ body: 1 })", /never settles/],
    ["import a from 'a'; export default a", /cannot load modules/],
  ];
  for (const [code, expected] of cases) assert.match(textOf(await madeBy(code)), expected, code);
});

test("code: a header may be a number, and any other value is an error that names it", async () => {
  const code = returning("{ body: 1, headers: { a: event.id, b: event.price, c: 1 + 1, d: 'x 1' } }");
  assert.partialDeepStrictEqual(await madeBy(code, '{"id":1234567890123456789,"price":1.10,"c":2.0}'), {
    headers: { a: "1234567890123456789", b: "1.10", c: "2", d: "x 1" },
  });
  await check(
    "{}",
    ["NaN", "true", "[1]"].map((value) => [`{ body: 1, headers: { n: ${value} } }`, /header "n"/]),
  );
});

test("code: common mistakes get an error that says what to change", async () => {
  const cases: [code: string, expected: RegExp][] = [
    ["function handler(webhook) { return webhook }", /default\. A function named handler is not called/],
    ["addHandler('transform', (request) => request)", /There is no addHandler/],
    ["export default (webhook) => ({ body: webhook.payload.a })", /payload is event\.data/],
    ["export default (webhook) => ({ body: webhook.payload })", /payload is event\.data/],
    ["export default (event) => event", /returns the event itself/],
    ["```js\nexport default () => ({ body: 1 })\n```", /Markdown fence/],
    ["export default (event: Event) => ({ body: 1 })", /TypeScript/],
    ["interface A { a: 1 }\nexport default () => ({ body: 1 })", /TypeScript/],
    ["export default (event) => ({ body: event.data as any })", /TypeScript/],
    ["export default (event) => ({ body: String(1) )", /^SyntaxError.*\(line 1\)$/],
    ["export default () => { throw { code: 1 } }", /^The code threw \{"code":1\}$/],
    [returning("new Uint8Array(1).toBase64()"), /: toBase64 is not a function \(line 1\)\. For base64/],
    [returning("'😀' + `${event.data.n}` + new Intl.Segmenter()"), /: Intl\.Segmenter is not a function/],
    [returning("event.type\n.trim()\n.nope(1)"), /: nope is not a function \(line 3\)$/],
    [returning("[1].map(event.no)"), /: not a function/],
  ];
  for (const [code, expected] of cases) {
    assert.match(textOf(await madeBy(code, '{"id":"evt_1","type":"a.b","data":{"n":1.0}}')), expected, code);
  }
});

test("code: web functions work, and those that are missing say what to do", () =>
  checkBodies("{}", [
    ["btoa('a:é') + atob('aGk=')", "YTrphi"],
    ["btoa('€')", /Latin-1 only.*TextEncoder/],
    ["atob('*')", /not base64/],
    ["[...new TextEncoder().encode('€\\0')]", "[226,130,172,0]"],
    ["new TextDecoder().decode(new Uint8Array([0, 226, 130, 172]).subarray(1))", "€"],
    [
      "(p => (p.set('b', 3), p.append('a', ' '), p.delete('c'), p.sort(), [`${p}`, p.get('b'), p.has('c'), p.size]))" +
      "(new URLSearchParams('?b=1&c=2&b=2'))",
      '["a=+&b=3","3",false,2]',
    ],
    [
      "(u => (u.searchParams.set('q', 'a b'), u.hash = 'top', u))(new URL('../x?n=1', 'https://example.com/a/b/'))",
      "https://example.com/a/x?n=1&q=a+b#top",
    ],
    ["new URL('nowhere')", /Invalid URL/],
    [
      "(a => (structuredClone(a).b.push(2), [a, structuredClone(new Date(0)).getTime()]))({ b: [1] })",
      '[{"b":[1]},0]',
    ],
    ["fetch('https://example.com')", /'fetch' is not defined \(line 1\)\. The code has no network/],
    ["setTimeout(() => {})", /no timers/],
    ["require('fs')", /cannot load modules/],
    ["Buffer.from('a')", /Use btoa/],
    ["crypto.randomUUID()", /use event\.id/],
    ["typeof Buffer", "undefined"],
  ]));

test("code: each run has random numbers of its own", async () => {
  const draw = async () =>
    JSON.parse(textOf(await madeBy(returning("{ body: [Math.random(), Math.random()] }"))));
  const drawn: number[] = [...await draw(), ...await draw()];
  assert.equal(new Set(drawn.filter((value) => value >= 0 && value < 1)).size, 4);
});

test("P1: console output is bounded, survives an error, and leaves the sandbox only on request", async () => {
  const code = `export default () => {
    console.log("%s is", "a", { b: [1n] }, undefined);
    console.error("x".repeat(1e5));
    for (let i = 0; i < 1000; i++) console.info(i);
    throw 1;
  }`;
  let logs: string[] = [];
  await madeBy(code, {}, patientSandbox, { onLogs: (lines) => logs = lines });
  assert.equal(logs[0], 'a is {"b":["1n"]} undefined');
  assert.equal(logs[1], `${"error: ".padEnd(MAX_CODE_LOG_CHARS, "x")} …`);
  assert.deepEqual(logs.slice(MAX_CODE_LOG_LINES), ["… further lines are left out"]);
  assert.ok(!("logs" in await patientSandbox.run(orderOf(code), "a", "a")));
});
