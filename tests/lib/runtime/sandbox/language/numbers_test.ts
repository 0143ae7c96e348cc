/** Numbers that code passes on keep their digits, and stay numbers. */
import { test } from "node:test";
import * as fc from "fast-check";
import { PLAIN_NUMBERS } from "../../../../../lib/runtime/sandbox/numbers/directive.ts";
import { check, checkBodies } from "./table.ts";

const ID = "1234567890123456789", NEXT = "1234567890123456790", PI = "3.14159265358979323846";
const DATA =
  `{"id":${ID},"price":1.10,"total":10.00,"n":10,"pi":${PI},"list":[{"v":-${ID}},[1e3,-0,1e400,2.0,2]]}`;

test("code: numbers keep their digits wherever they are passed on", async () => {
  await checkBodies(DATA, [
    ["d", DATA],
    ["{ ...d }", DATA],
    ["structuredClone(d)", DATA],
    ["JSON.stringify(d)", DATA],
    [
      "{ a: [d.id, d.price, d.pi], sum: d.total, count: d.n }",
      `{"a":[${ID},1.10,${PI}],"sum":10.00,"count":10}`,
    ],
    ["`${d.id} ${d.price} ${d.total} ${d.n} ${d.pi}`", `${ID} 1.10 10.00 10 ${PI}`],
    ["'#' + d.id + d.price + String(d.total)", `#${ID}1.1010.00`],
    [
      "[d.id.toString().slice(-3), [d.price].join(), d.id.toFixed(1), atob(btoa(d.id))].join(' ')",
      `789 1.10 ${ID}.0 ${ID}`,
    ],
    ["{ [d.id]: [d.id].map(String) }", `{"${ID}":["${ID}"]}`],
    ["((s, n, id) => (s += d.price, n += d.price, s += id, s + n))('', 1, d.id)", `1.10${ID}2.1`],
    ["String(BigInt(d.id) + 1n)", NEXT],
    ["new URLSearchParams({ id: d.id, total: d.total }).toString()", `id=${ID}&total=10.00`],
  ]);
  const form = "application/x-www-form-urlencoded";
  await check(DATA, [[
    `{ body: { a: d.id, b: d.price }, contentType: '${form}' }`,
    `${form}|a=${ID}&b=1.10`,
  ]]);
});

test("code: numbers compute as ever, and a computed one takes no spelling from the event", () =>
  checkBodies(DATA, [
    [
      `[typeof d.id, d.price === 1.1, d.id === ${ID}, d.id > 5, d.price + 1, d.price.toFixed(1)]`,
      '["number",true,true,true,2.1,"1.1"]',
    ],
    [
      "{ count: 5 * 2, total: Math.round(d.total), text: `v1.1 ${d.list.length}` }",
      '{"count":10,"total":10,"text":"v1.1 2"}',
    ],
    ["String.raw`${d.n}` + (d.n + d.n) + `${d.n, 'a'}`", "1020a"],
    ["`${d.price}\n${d.a.b}`", /\(line 2\)$/],
  ]));

test("code: a value with several spellings keeps each in its place", () => {
  const data = '{"a":[{"p":1.5,"q":2.0},{"p":1.50,"q":2.0}],"b":1.500,"c":0.10000000000000001,"e":0.1}';
  return checkBodies(data, [["d", data], [
    "{ x: d.b, y: 3 / 2, z: d.a.length }",
    '{"x":1.500,"y":1.5,"z":2}',
  ]]);
});

test("code: long ids that round to one double are never confused", async () => {
  await checkBodies(`{"a":${ID},"b":${NEXT},"c":1234567890123456800,"text":"${NEXT}"}`, [
    ["{ a: d.b, b: d.a, c: d.c }", `{"a":${NEXT},"b":${ID},"c":1234567890123456800}`],
    ["[d.b, d.a, d.c].map(String).join(' ')", `${NEXT} ${ID} 1234567890123456800`],
    [`[d.a === d.b, d.a < d.b, d.a === ${NEXT}, d.b === ${NEXT}]`, "[false,true,false,true]"],
    ["[Number(d.text)]", `[${NEXT}]`],
    ["[2 ** 8 * 4822530820794753]", /^Cannot tell whether a computed number is 1234567890123456789 or /],
  ]);
  await checkBodies(`{"a":${ID}}`, [[`[${NEXT}, d.a]`, `[${NEXT},${ID}]`]]);
});

const IDS = `{"order":${ID},"line":${NEXT},"text":"${ID}"}`;

test("code: a long id equals its own digits in any form, and no other id's", async () => {
  const comparisons = [
    `d.X == "${ID}"`,
    `(d.text) /* > */ == // <\n(d.X)`,
    `d.X==${ID}n`,
    `!(d.X != ${ID}n)`,
    `d.X <= d.text && d.X >= d.text`,
    `d.X < "${NEXT}"`,
    `${NEXT}n > d.X`,
    "d.X === Number(d.text) && d.X === Number(BigInt(d.text))",
    "d.X === parseInt(d.text, 10) && d.X === Number.parseFloat(d.text + ' x')",
    "d.X === +d.text && d.X === d.text * 1 && d.X - d.text === 0",
    "[d.text].map(Number).includes(d.X)",
    "d.X === 1_234_567_890_123_456_789",
    `{ ${ID}: true }[d.X] ?? false`,
  ];
  const body = (name: string) => `[${comparisons.join().replaceAll("X", name)}]`;
  await checkBodies(IDS, [
    [body("order"), `[${comparisons.map(() => true)}]`],
    [body("line"), `[${comparisons.map(() => false)}]`],
    [
      "[d.text < '2', d.no == d.text, Number(), Number('x'), parseInt('ff', 16), (5).constructor === Number]",
      "[true,false,0,null,255,true]",
    ],
  ]);
  await checkBodies(`{"id":${ID}}`, [[`d.id == ${ID}n`, "true"]]);
});

test("code: JSON.parse keeps digits, in a deep clone and in an embedded text", async () => {
  const clone = "JSON.parse(JSON.stringify(d))";
  await checkBodies(IDS, [[clone, IDS]]);
  await checkBodies(DATA, [[`{ ...${clone} }`, DATA], ["JSON.parse('{')", /^SyntaxError/]]);
  await checkBodies(JSON.stringify({ meta: IDS }), [["JSON.parse(d.meta, (_, v) => v)", IDS]]);
});

test("code: a computed whole number is sent as an integer, and a copy beside it keeps its zeros", () => {
  const run = (statements: string) => `(() => { ${statements} })()`, plain = '{"count":2}';
  return checkBodies('{"count":2.0,"length":2.0,"total":10.00,"items":[0,0],"in":{"zero":0.0}}', [
    ["{ count: d.items.length, total: d.total }", '{"count":2,"total":10.00}'],
    ["{ n: d.items.length, text: `${d.items.length}` }", '{"n":2,"text":"2"}'],
    ["{ count: 2 }", plain],
    ["{ count: d.count | 0 }", plain],
    ["{ get count() { return 2 } }", plain],
    ["((count) => ({ count }))(2)", plain],
    ["{ ['co' + 'unt']: 1 + 1 }", plain],
    ["Object.fromEntries([['count', 2]])", plain],
    [`JSON.parse('${plain}')`, plain],
    ["String(new URLSearchParams([['count', 2]]))", "count=2"],
    [
      run("const p = new URLSearchParams(); p.append('count', 2); p.set('total', d.total); return `${p}`"),
      "count=2&total=10.00",
    ],
    ["{ zero: d.zero ?? 0 }", '{"zero":0}'],
    [run("const count = d.items.length; return `${count}`"), "2"],
    [run("d.count = d.items.length; return { n: d.count }"), '{"n":2}'],
    [run("const o = {}, k = 'count'; o[k] = 1; o[k]++; return o"), plain],
    [run("const count = []; count.push(2); return { count }"), '{"count":[2]}'],
    [run("const { total: t } = d; return { t, total: `${d.total ?? 0}` }"), '{"t":10.00,"total":"10.00"}'],
  ]);
});

test("code: a BigInt that prints like an id's double keeps its own digits", () =>
  checkBodies(
    '{"id":1234567890123456799}',
    [
      "String(BigInt(d.id) + 1n)",
      "`${BigInt(d.id) + 1n}`",
      "'' + (BigInt(d.id) + 1n)",
      "(BigInt(d.id) + 1n).toString()",
      "((next) => '' + next)(BigInt(d.id) + 1n)",
    ].map((body) => [body, "1234567890123456800"]),
  ));

test("code: with the directive, JavaScript spells the numbers, unless that changes their value", () =>
  checkBodies(DATA, [
    ["d", `{"id":${ID},"price":1.1,"total":10,"n":10,"pi":${PI},"list":[{"v":-${ID}},[1000,0,1e400,2,2]]}`],
    ["`${d.price} ${d.id} ` + JSON.stringify({ total: d.total })", `1.1 ${ID} {"total":10}`],
  ], PLAIN_NUMBERS));

test("L1: a number with very many digits cannot be repeated without bound", () =>
  checkBodies(`[0.${"3".repeat(50_000)},${"7".repeat(50_000)}]`, [
    ["Array(500).fill(d[0])", /too many digits/],
    ["Array(500).fill(d[1]).map(String)", /too many digits/],
  ]));

test("code: any set of close ids keeps its digits and its order", async () =>
  await fc.assert(
    fc.property(
      fc.bigInt(2n ** 53n - 50n, 10n ** 24n),
      fc.array(fc.bigInt(0n, 2_000n), { minLength: 1, maxLength: 30 }),
      (base, offsets) => {
        const ids = offsets.map((offset) => base + offset), sorted = ids.toSorted((a, b) => Number(a - b));
        return checkBodies(`[${ids}]`, [["d.toSorted((a, b) => a - b)", `[${sorted}]`]]);
      },
    ),
    { seed: 7, numRuns: 40 },
  ));
