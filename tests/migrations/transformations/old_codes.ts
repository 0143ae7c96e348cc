/** Transformations as people wrote them before release 0.7.0, and events for them. */
import { EARLIER_TEMPLATES } from "../../../migrations/transformations/earlier_templates.ts";

const RESULT = "({ body: { n: e.data.n, text: 'export default' }, url: 'https://example.com' })";

/** Ways to export the function. */
const MODULES = [
  `export default (e) => ${RESULT}`,
  `export default ((e) => ${RESULT}); // export default 1`,
  `/* export default */ export /* a */ // b\n default/* c */async e => ${RESULT}\n`,
  `export default function (e) { return ${RESULT} }\n[1].map(String)`,
  `run.n = 1; export default function run(e) { return run.n && ${RESULT} }`,
  `export default async function returned(e) { await null; return ${RESULT} }`,
  `export { run as default, run }; const run = (e) => ${RESULT} // end`,
  `function event(e) { return ${RESULT} }\r\nexport { event as "default" }\r\n`,
  `#!/usr/bin/env node\nconst originalTransform = await 1, JSON = 2, Map = 3, Object = 4; export default (e) => ${RESULT}`,
  `const quote = /[\`"']/, url = "a//b", help = \`\nexport default \${1}\`;export default(e)=>${RESULT}`,
  `// run as default, or\nexport default async function(e) { return ${RESULT} }\n(() => {})()`,
  `const functional = (e) => ${RESULT}\nexport default functional`,
  `export default (e) => ({ then: (done) => done(${RESULT}) })`,
];

/** Expressions of the event `e` and its data `d`. */
const BODIES = [
  "e",
  "d",
  "d.n",
  "{ sum: d.n, twice: d.n * 2, price: d.price, id: d.id, all: [d.n, d.price] }",
  "{ text: `${d.n} ${d.price} ` + d.id, json: JSON.stringify(d), joined: [d.n, d.price].join() }",
  "`${d.price}`",
  "new Date(0)",
  "new URLSearchParams({ n: d.n, price: d.price })",
  "{ set: new Set([1]), map: new Map([['a', 1]]), later: Promise.resolve(1), query: new URLSearchParams('a=1') }",
  "new Uint8Array([1, 2])",
  "new ArrayBuffer(2)",
  "{ a: [1, null, 'b'] }",
  "undefined",
];

const CONTENT_TYPES = [
  "'json'",
  "5",
  "{}",
  "'text/plain'",
  "'text/xml'",
  "' application/json; charset=utf-8'",
  "'text/plain; charset=latin1'",
  "'application/x-www-form-urlencoded'",
  "'not a/type'",
  "`text/${'x'.repeat(200)}`",
];

const OTHER_FIELDS = [
  "url: 'https://example.com', uri: 1, path: '/a', query: { a: 1 }, method: 'PUT'",
  "skip: true, header: { a: 'b' }, payload: 1, status: 200",
  "get other() { throw new Error() }, method: 'post', nothing: undefined",
  "cancel: true",
  "cancel: 'yes'",
  "cancel: d.cancel, url: 'a'",
  "...d",
  "...d, method: 'POST'",
  "...e",
  "headers: { 'X-Price': d.price, 'X-Id': d.id }",
  "headers: { 'Content-Type': 'text/plain' }, contentType: 'text'",
  "headers: new Map([['a', 'b']])",
];

const RESULTS = [
  ...BODIES.map((body) => `{ body: ${body} }`),
  ...OTHER_FIELDS.map((fields) => `{ ${fields}, body: d }`),
  "d",
  "null",
  "(e.body = [d.n], e)",
  "Object.freeze({ body: d, url: 'a' })",
  "new (class { url = 'a'; get body() { return d } })()",
  "d.missing.field",
];

const returning = (result: string): string =>
  `export default (e) => { const d = e.data; return (${result}); };`;

export const OLD_CODES: string[] = [
  ...Object.values(EARLIER_TEMPLATES),
  ...MODULES,
  ...RESULTS.map(returning),
];

/** Whether these types fit their body does not depend on the event. */
export const OLD_CODES_WITH_TYPES: string[] = BODIES.flatMap((body) =>
  CONTENT_TYPES.map((type) => returning(`{ body: ${body}, contentType: ${type} }`))
);

export const EVENTS: string[] = [
  '{ "n": 10.0, "price": 1.10, "id": 1234567890123456789, "lines": [{"n": 1e3}] }',
  '{"n":-0,"price":0.0000001,"id":0.1234567890123456789,"url":"https://example.com/a","skip":true}',
  '{"n":1,"price":2.5,"id":"a","cancel":true,"contentType":"text/xml"}',
  '{"cancel":true}',
  '{"body":"a","contentType":"text/xml"}',
].map((data) => `{"id":"evt_1","type":"order.paid","occurred_at":"2026-10-01T00:00:00.000Z","data":${data}}`);
