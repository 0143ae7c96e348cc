/** Without QuickJS the built-in templates give the same requests as in it, and no other code runs. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { READY } from "../../../../actors/delivery/transform/ready.ts";
import { PLAIN_NUMBERS } from "../../../../lib/runtime/sandbox/numbers/directive.ts";
import { presetsOnly } from "../../../support/presets_only.ts";
import { COSTLY_DATA } from "../../../e2e/hostile/costly_work.ts";
import { patientSandbox } from "../../../support/sandbox.ts";
import { madeBy, textOf } from "../../../actors/delivery/transform/code.ts";
import { templates } from "./generate.ts";

const eventOf = (data: string, type = "order.paid"): string =>
  `{"id":"evt_1","type":${JSON.stringify(type)},"occurred_at":"2026-10-01T00:00:00.000Z","data":${data}}`;

const NUMBERS =
  ("0 -0 0.0 -1.0 1.10 1.1 10.00 10 2.0 1e2 1E+21 1e-7 0.1234567890123456789 9007199254740993 " +
    "1234567890123456789 1234567890123456790 -1234567890123456789 1e400 123456789012345678901234567890")
    .split(" ");
const WORDS = [
  ...[
    "https://a.example/x_(y))",
    "http://b.example/[1]].",
    "[bank](https://evil.example)",
    "<!channel>",
    "@everyone",
  ],
  ...[
    ":smile:",
    "*_~`|#&",
    "😀".repeat(130),
    " ",
    "\n",
    "\u0001",
    "\u2028\ufeff",
    "é",
    "1234567890123456789",
  ],
  ...["1234567890123456800", `https://c.example/${"x".repeat(900)}`, "\\", '"'],
];
const text = fc.array(fc.oneof(fc.constantFrom(...WORDS), fc.string({ unit: "binary", maxLength: 4 })), {
  maxLength: 6,
})
  .map((words) => words.join(""));
const name = fc.oneof(
  fc.constantFrom("a", "price", "value", "text", "more", "data", "2", "1", "__proto__", "toJSON"),
  text,
);
const objectOf = (value: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<string> =>
  fc.uniqueArray(fc.tuple(name, value), { selector: ([key]) => key, maxLength, size: "max" })
    .map((members) => `{${members.map(([key, json]) => `${JSON.stringify(key)}:${json}`)}}`);
const scalar = fc.oneof(
  fc.constantFrom(...NUMBERS),
  text.map((one) => JSON.stringify(one)),
  fc.constantFrom("null", "true"),
);
const nested = fc.oneof(
  scalar,
  objectOf(scalar, 3),
  fc.array(scalar, { maxLength: 3 }).map((items) => `[${items}]`),
);
const events = fc.tuple(
  fc.oneof({ weight: 5, arbitrary: objectOf(nested, 13) }, nested),
  fc.constantFrom("a.b", "https://x.example:smile:"),
)
  .map(([data, type]) => eventOf(data, type));

const EVENTS = [
  eventOf(`{"all":[${NUMBERS}],"named":{${NUMBERS.map((number, i) => `"n${i}":${number}`)}}}`),
  // The template counts brackets, and a number that it has computed takes no spelling from the event.
  eventOf('{"link":"https://a.example/(x)","later":{"n":-1.0,"z":0.0}}'),
  ...await fc.sample(events, { seed: 1, numRuns: Number(Deno.env.get("FUZZ_RUNS") ?? 15) }),
];

for (const [template, code] of templates()) {
  Deno.test(`presets: ${template} gives the bytes that it gives in QuickJS`, async () => {
    for (const [i, event] of EVENTS.entries()) {
      const text = i % 2 === 1 ? `${PLAIN_NUMBERS}\n${code}` : code;
      const expected = await madeBy(text, event, patientSandbox);
      const made = await madeBy(text, event, presetsOnly);
      // Digits in a text may stand for two of the event's numbers. That fails in both, and QuickJS may add a line.
      if ("error" in expected) {
        assert.match(expected.error, /Cannot tell whether a computed number/, event);
        assert.ok(
          "error" in made && expected.error.includes(made.error),
          `${textOf(made)} / ${expected.error}`,
        );
        continue;
      }
      assert.equal(textOf(made), textOf(expected), event);
      assert.deepEqual(made, expected);
    }
  });
}

Deno.test("presets: a template is known with other line ends, and not after any other change", async () => {
  const { code } = READY.slack, event = eventOf('{"id":1234567890123456789}');
  assert.match(
    textOf(await madeBy(`\r\n${code.replaceAll("\n", "\r\n")}`, event, presetsOnly)),
    /1234567890123456789/,
  );
  assert.ok("refused" in await madeBy(code.replace("false", "true"), event, presetsOnly));
});

Deno.test("L1: a template fails by name on too many numbers with digits to keep, but not on plain ones", async () => {
  const of = async (data: string) => textOf(await madeBy(READY.teams.code, eventOf(data), presetsOnly));
  assert.match(await of(COSTLY_DATA["numbers with a spelling"]!()), /has over 10000 numbers/);
  assert.match(await of(COSTLY_DATA.numbers!()), /\[1,1,1,/);
});
