import assert from "node:assert/strict";
import * as z from "zod";
import { compilePattern } from "../../../lib/json_schema/pattern/pattern.ts";
import { compileLinear } from "../../../lib/json_schema/pattern/linear.ts";
import { QUICK_STEPS, TooCostly } from "../../../lib/json_schema/run.ts";
import { fc, runs } from "../../support/runs.ts";
import { sized } from "../../support/sizes.ts";

const free = () => {};

/** The verdict within so many steps, or "stopped". */
function within(limit: number, source: string, text: string) {
  let steps = 0;
  try {
    return compilePattern(source).test(text, (more) => {
      if ((steps += more) > limit) throw new TooCostly();
    });
  } catch (error) {
    if (error instanceof TooCostly) return "stopped";
    throw error;
  }
}

const ofZod = (schema: z.ZodType) => z.toJSONSchema(schema).pattern!;

const ORDINARY: [reason: string, source: string, good: string[], bad: string[]][] = [
  ["zod's date and time", ofZod(z.iso.datetime()), ["2024-02-29T09:00:00.000Z"], ["2023-02-29T09:00:00Z"]],
  ["zod's e-mail address", ofZod(z.email()), ["a.b+c@mail.example.com"], [
    ".a@example.com",
    "a..b@example.com",
  ]],
  ["zod's duration", ofZod(z.iso.duration()), ["P1DT2H", "P3W"], ["P", "P1W2D"]],
  ["zod's IPv6 address", ofZod(z.ipv6()), ["2001:db8::1"], ["2001:db8:::1"]],
  ["zod's host name", ofZod(z.hostname()), ["hooks.example.com"], ["-a.example.com", "a.".repeat(130)]],
  ["a decimal with a look-ahead", "^(?!^[-+.]*$)[+-]?0*\\d*\\.?\\d*$", ["42.50", "-.5"], ["", ".", "1.2.3"]],
  ["a look-behind", "(?<!\\.)@", ["a@b"], ["a.@b"]],
  ["a word boundary", "\\bpaid\\b", ["is paid."], ["unpaid"]],
  ["a back-reference", "^\\d{4}([-/])\\d\\d\\1\\d\\d$", ["2026/10/01"], ["2026/10-01"]],
  ["a named group", "^(?<year>\\d{4})$", ["2026"], ["26"]],
  ["a large count", "^[a-z]{1,65535}$", ["a".repeat(3_000)], ["", "a".repeat(65_536)]],
  ["a large count of a group", "^(?:ab){2000}$", ["ab".repeat(2_000)], ["ab".repeat(1_999)]],
  ["a repeat of nothing", "^(?:(?:){999999999}){999999999}$", [""], ["a"]],
  ["needless escapes", "^ord\\_\\-\\:\\ \\p{L}$", ["ord_-: 𝒜"], ["ord\\_", "ord_-: p{L}"]],
  ["a hyphen beside a class", "^[\\w-.]+$", ["a-b.c"], ["a,b"]],
  ["literal braces", "^{id}$", ["{id}"], ["id"]],
  ["Python's anchors", "\\Aab\\Z", ["ab"], ["AabZ", "ab\n", "cab"]],
  ["Python's named group", "^(?P<id>\\d+)$", ["12"], ["a"]],
  ["leading flags", "(?i)^eur|usd$", ["EUR", "Usd"], ["chf"]],
  ["flags of a group", "^(?i:a)b$", ["Ab"], ["AB"]],
  ["lines", "(?ms)^b.c$", ["a\nb\nc\nd"], ["ab\nc"]],
];

Deno.test("pattern: takes what generators and people write", () => {
  for (const [reason, source, good, bad] of ORDINARY) {
    const { test } = compilePattern(source);
    for (const text of good) assert.equal(test(text, free), true, `${reason}: ${text.slice(0, 40)}`);
    for (const text of bad) assert.equal(test(text, free), false, `${reason}: ${text.slice(0, 40)}`);
  }
});

Deno.test("pattern: a quick look has room for hundreds of ordinary values", () => {
  for (const [reason, source, [text]] of ORDINARY.slice(0, 6)) {
    const { test } = compilePattern(source);
    test(text!, free);
    let steps = 0;
    test(text!, (more) => steps += more);
    assert.ok(steps > 0 && steps < QUICK_STEPS / 100, `${reason}: ${steps}`);
  }
});

Deno.test("pattern: refuses by name what it would misread", () => {
  const refused: [string, RegExp][] = [
    ["(a", /not a regular expression of ECMAScript: unterminated group/],
    ["a++", /not a regular expression/],
    ["^[[:alpha:]]+$", /has \[:alpha:\].*ranges/],
    ["^\\h+$", /has \\h/],
    ["^\\p{Greek}$", /has \\p.*Script=Greek/],
    ["^a{,3}$", /write \{0,3\}/],
    ["a".repeat(8_193), /over 8192 characters/],
    ["(".repeat(300) + ")".repeat(300), /nests over 256 groups/],
    ["(".repeat(4_000) + ")".repeat(4_000), /nests over 256 groups/],
    ["\\p{L}".repeat(129), /over 128 classes/],
    ["(?:(?:ab){999999999}){999999999}", /nested counts/],
  ];
  for (const [source, message] of refused) {
    assert.throws(() => compilePattern(source), message, source.slice(0, 40));
  }
});

Deno.test("L1: a search ends within its steps, and RE2 settles what backtracking cannot", () => {
  const letters = "a".repeat(5_000) + "!";
  assert.equal(within(100_000, "^(a+)+$", letters), false);
  assert.equal(within(100_000, "^(?:(a+)+$|a*!)", letters), true);
  assert.equal(within(2_000_000, ofZod(z.base64()), "aGk/".repeat(125_000)), true);
  for (
    const source of ["^(?=(a+)+$)", "^(a*)*\\1$", "(?<=b(a+)+)!", "(?:a?){999999999}b", "[ab]*a[ab]{5000}c"]
  ) {
    assert.equal(within(100_000, source, letters), "stopped", source);
  }
  assert.equal(within(Infinity, "^(?=a)(?:a?){999999999}b", "a"), "stopped", "its memory is bounded, too");
});

const LEAVES = [
  ...["a", "b", "😀", ".", "[ab]", "[^a]", "\\d", "\\u{61}", "\\x61", "^", "$", "[\\]b]", "\\p{L}", "\\/"],
  ...[
    "\\s",
    "\\S",
    "\\W",
    "[^\\s]",
    "[a-c-e]",
    "[--a]",
    "[]",
    "[^]",
    "[\\b]",
    "()",
    "\\{",
    "[\\ud83d\\ude00]",
  ],
  ...["\\p{Script=Greek}", "\\P{Lu}", "\\p{Emoji}", "[\\p{Lu}\\d]", "\\p{Script_Extensions=Greek}"],
];
const COUNTS = ["*", "+", "?", "{2}", "{1,3}", "{0,}", "{2,}", "*?", "+?", "??", "{0,2}?"];

function patterns(leaves: string[], groups: string[]) {
  return fc.letrec<{ pattern: string }>((tie) => ({
    pattern: fc.oneof(
      { depthSize: "medium" },
      fc.constantFrom(...leaves),
      fc.tuple(tie("pattern"), tie("pattern")).map(([x, y]) => x + y),
      fc.tuple(tie("pattern"), tie("pattern")).map(([x, y]) => `(?:${x}|${y})`),
      fc.tuple(tie("pattern"), fc.constantFrom(...COUNTS)).map(([x, count]) => `(${x})${count}`),
      fc.tuple(fc.constantFrom(...groups), tie("pattern")).map(([open, x]) => `${open}${x})`),
    ),
  })).pattern;
}

const textsOf = (characters: string) =>
  fc.array(fc.string({ unit: fc.constantFrom(...characters), maxLength: 6 }), { minLength: 5, maxLength: 5 });

Deno.test("pattern: both matchers agree with the platform's engine on characters", async () => {
  const texts = textsOf("ab1😀\n\r\u2028\v\u00a0\ufeff]-eα{\b");
  await fc.assert(
    fc.property(patterns(LEAVES, ["(?:"]), texts, (source, texts) => {
      const linear = compileLinear(source);
      fc.pre(linear !== null);
      const { test } = compilePattern(source);
      for (const text of texts) {
        const expected = new RegExp(source, "u").test(text);
        assert.deepEqual([test(text, free), linear.test(text)], [expected, expected], JSON.stringify(text));
      }
    }),
    runs(sized(60, 300)),
  );
});

Deno.test("pattern: agrees with the platform's engine on look-arounds and back-references", async () => {
  const leaves = ["a", "b", "a", "b", ".", "[ab]", "a*", "b+?", "^", "$", "\\b", "\\B", "\\1", "\\2", "()"];
  const sources = patterns(leaves, ["(", "(?=", "(?!", "(?<=", "(?<!"]);
  await fc.assert(
    fc.property(sources, sources, textsOf("aab-"), (first, second, texts) => {
      const source = `^(${first})(${second})$`;
      for (const text of texts) {
        const found = within(20_000, source, text);
        fc.pre(found !== "stopped");
        assert.equal(found, new RegExp(source, "u").test(text), JSON.stringify(text));
      }
    }),
    runs(sized(200, 2_000)),
  );
});
