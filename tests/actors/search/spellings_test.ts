/** A search finds a text whatever its accents, case, width and digit groups. */
import assert from "node:assert/strict";
import { termOf } from "../../../actors/search/index/postings.ts";
import { realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { fold } from "../../../lib/search/fold.ts";
import { matchText } from "../../../lib/search/match_text.ts";
import { parseSearchText } from "../../../lib/search/search_text.ts";
import { named } from "../../../routes/console/listing.ts";
import { termsOf } from "../../../routes/docs/search/terms.ts";
import { withApi } from "../../routes/api/support.ts";
import { allPages, idsOf, plant } from "./support.ts";

const SAME: [string, string][] = [
  ["José-María", "Jose-Maria"],
  ["D'Amélie", "D’Amelie"],
  ["Lê Hà", "Le Ha"],
  ["Renee", "Renée"],
  ["Γιώργος", "ΓΙΩΡΓΟΣ"],
  ["Семён", "СЕМЕН"],
  ["Işık", "ISIK"],
  ["Łódź", "Lodz"],
  ["Ærø", "aero"],
  ["Nguye\u0302\u0303n", "nguyen"],
  ["مُحَمَّد", "محمد"],
  ["שָׁלוֹם", "שלום"],
  ["oﬃce", "OFFICE"],
  ["ﾔﾏﾀﾞ", "ヤマダ"],
  ["A77123", "Ａ７７１２３"],
  ["٩٠٨١٧", "90817"],
  ["+12025550143", "+1 202-555-0143"],
  ["(202) 555-0188", "2025550188"],
  ["202.555.0177", "(202) 555-0177"],
  ["06 39 98 12 34", "0639981234"],
  ["DE00123456780000000000", "DE00 1234 5678 0000 0000 00"],
  ["GB00TEST60161331926819", "GB00 TEST 6016 1331 9268 19"],
  ["4242-4242-4242-4242", "4242424242424242"],
  ["7,654,321", "7654321"],
  ["8\u202f765,50", "8765.50"],
  ["9.876,25", "9,876.25"],
  ["114 55", "11455"],
];
const BOTH_WAYS = SAME.flatMap(([a, b]) => [[a, b], [b, a]] as const);

const marked = async (typed: string, json: string): Promise<string | undefined> =>
  (await matchText(parseSearchText(typed)!.words, [["payload", json]], () => Promise.resolve()))?.snippet
    .match;

Deno.test(
  "search: each spelling finds the other in a payload, an owner and an event_id",
  withApi(async (api) => {
    const key = (await api.key()).secret;
    for (const [i, [stored, q]] of BOTH_WAYS.entries()) {
      const events = [{ data: { value: stored } }, { owner: stored }, { event_id: stored }]
        .map((fields) => ({ tenant: `t${i}`, type: "x.y", data: {}, ...fields }));
      const { body } = await api.call("POST", "/v1/events/batch", { key, body: { events } });
      const pages = await allPages(api, key, { q, tenant_id: body.data[0].tenant_id });
      assert.equal(idsOf(...pages).length, 3, `${q} in ${stored}`);
    }
    const tenant = await api.tenant(key, "shop");
    const [event] = await plant(api.kv, [{ tenant, owner: "Zoë_Brontë", at: api.now }]);
    assert.deepEqual(idsOf(...await allPages(api, key, { q: "zoe-bronte" })), [event!.id]);
  }, { unknownTypes: "register" }),
);

Deno.test("search: the snippet marks the text as it is stored", async () => {
  const json = '{"a":"Ærø Straße","name":"ﾔﾏﾀﾞ","tel":"202 555-0188","to":"Zoe\u0308","fax":"2025550199"}';
  assert.equal(await marked("ヤマダ", json), "ﾔﾏﾀﾞ");
  assert.equal(await marked("zoe", json), "Zoe\u0308");
  assert.equal(await marked("zoé 2025550188", json), "202 555-0188");
  assert.equal(await marked("zoé (202) 555 0199", json), "2025550199");
});

Deno.test("search: another number or word is not found, and one group of a number still is", async () => {
  const others = [
    "10010",
    '"１００１０"',
    "10.01",
    '"10,01"',
    '"100 1"',
    "1.001",
    "[1,001]",
    '"1,001,000"',
    '"2026-10-01"',
  ];
  const different: [typed: string, value: string][] = [
    ...others.map((value): [string, string] => ["1001", value]),
    ["１００１", "10010"],
    ["1234567", "12345.67"],
    ["12345.67", "1234567"],
    ["123456789", "[123,456,789]"],
    ["202 555 0188", '"20255501889"'],
    ["192.168.1.11", '"192.168.11.1"'],
    ["1.12.34", '"11.2.34"'],
    ["102", '"10²"'],
    ["カス", '"ガス"'],
    ["कल", '"कुल"'],
    ["\u0301", '"a"'],
  ];
  for (const [typed, value] of different) {
    assert.equal(await marked(typed, `{"v":${value}}`), undefined, `${typed} in ${value}`);
  }
  assert.equal(await marked("555", '"202 555 0188"'), "555");
  assert.equal(await marked("1001 2002", '{"a":2002,"b":1001}'), "2002");
});

Deno.test("search: an amount with cents finds the JSON number without its trailing zeros", async () => {
  const cases: [typed: string, stored: string, match?: string][] = [
    ["42.50", "42.5", "42.5"],
    ["$98,765.50", "98765.5", "98765.5"],
    ["1.200,00", " -1200", "1200"],
    ["1 200,00", "1200.0", "1200.0"],
    ["42.50", "42.55"],
    ["42.50", "142.5"],
    ["42.00", "42.5"],
    ["420.00", "42"],
    ["3.10", '"3.1"'],
  ];
  for (const [typed, stored, match] of cases) {
    assert.equal(await marked(typed, `{"total":${stored}}`), match, `${typed} in ${stored}`);
  }
});

Deno.test("search: every letter folds like its other case and its decomposed form", () => {
  for (let code = 0x80; code < 0x1f000; code++) {
    const letter = String.fromCodePoint(code), decomposed = letter.normalize("NFD");
    // The iota below a Greek vowel counts as an accent, although its upper case is a letter.
    if (!/\p{LC}/u.test(letter) || decomposed.includes("\u0345")) continue;
    for (const form of [letter.toUpperCase(), letter.toLowerCase(), decomposed]) {
      assert.equal(fold(form), fold(letter), code.toString(16));
    }
  }
});

Deno.test("U1: a name has the term under which earlier releases indexed it", () => {
  assert.deepEqual(termOf(7, "José Straße Ａ７ ı Семён 1,001"), { partition: 62, text: "2keb3t" });
});

Deno.test("search: the boxes for tenants, endpoints and the docs ignore the same differences", async () => {
  for (const [stored, typed] of BOTH_WAYS) {
    assert.deepEqual(await named({ timers: realTimers }, ["Acme", stored], typed, (name) => [name]), [
      stored,
    ]);
  }
  assert.deepEqual(termsOf("Ｒｅｔｒｙ résumé"), termsOf("retry resume"));
});

Deno.test("L1: a search of many names lets other work run", async () => {
  let pauses = 0;
  const timers: Timers = { ...realTimers, after: (ms, run) => (pauses++, realTimers.after(ms, run)) };
  await named({ timers }, Array<string>(100).fill("é".repeat(2_000)), "x", (name) => [name]);
  assert.equal(pauses, 3);
});
