/** The one-pass reader against `JSON.parse`, with and without unparsed payloads. */
import assert from "node:assert/strict";
import { elementsOf, jsonProblem, membersOf, readJson } from "../../../lib/json/json.ts";
import { parseLargeJson, parsePayload, readLargeJson, type Run } from "../../../lib/json/large.ts";
import { BATCH_DATA, EVENT_DATA, UnparsedJson } from "../../../lib/json/reader/payloads.ts";
import { fc } from "../../support/runs.ts";
import { sized } from "../../support/sizes.ts";

const run: Run = async (_worstMs, work) => work();

/** Whether `JSON.parse` takes it, and it has no lone surrogate. No text here is deep, or has a key twice. */
function isValid(text: string): boolean {
  let isUnicode = text.isWellFormed();
  try {
    JSON.parse(text, (key, value) => {
      isUnicode &&= key.isWellFormed() && (typeof value !== "string" || value.isWellFormed());
      return value;
    });
    return isUnicode;
  } catch {
    return false;
  }
}

const assertJudged = (text: string): void => assert.equal(jsonProblem(text) === null, isValid(text), text);

function* sequences(parts: readonly string[], most: number): Generator<string> {
  yield "";
  if (most > 0) { for (const rest of sequences(parts, most - 1)) yield* parts.map((part) => part + rest); }
}

/** JSON with runs of white space, so that its cuts fall at any level. */
const spread = fc.tuple(fc.jsonValue({ depthSize: "large", maxDepth: 6 }), fc.iterator(fc.nat(3_000)))
  .map((
    [value, gaps],
  ) =>
    JSON.stringify({ a: value, ["__proto__"]: [value, { 2: value, 1: 0 }] }, null, 1).replaceAll(
      "\n",
      () => " ".repeat(gaps.next().value),
    )
  );

Deno.test("the validator agrees with JSON.parse on every short number, string and structure", () => {
  for (const number of sequences([..."-+01.eE"], 4)) assertJudged(`[${number}]`);
  for (const text of sequences([..."[]{},\f ", '"a":', "null", "tru"], 3)) {
    [text, `{"a":[${text}}`].forEach(assertJudged);
  }
  const parts = ["\\", '"', "n", "\n", "\\uD83d", "\\udE00", "\ude00", "\\ud7ff", "\\u00g0", "x".repeat(47)];
  for (const inner of sequences(parts, 3)) [`"${inner}"`, `{"${inner}":1}`].forEach(assertJudged);
});

Deno.test("a duplicate key is found among many keys, escaped keys and keys with equal hashes", () => {
  for (const count of [0, 126, 127, 128, 1_000]) {
    const between = Array.from({ length: count }, (_, i) => `"${i}":{"Aa":1},`).join("");
    const ending = (key: string): string => `{"Aa":{"BB":1},${between}"${key}":1}`;
    for (const key of ["BB", "B\\u0042", "c"]) {
      assert.deepEqual(readJson(ending(key)).value, JSON.parse(ending(key)));
    }
    for (const key of ["Aa", "A\\u0061"]) assert.throws(() => readJson(ending(key)), /same key twice/);
  }
});

Deno.test("a value that is built from pieces equals the one parsed whole, with its keys in order", async () =>
  await fc.assert(
    fc.property(spread, async (text) => {
      const expected = JSON.stringify(JSON.parse(text));
      assert.equal(JSON.stringify((await readLargeJson(text, run)).value), expected);
      assert.equal(
        JSON.stringify(await parseLargeJson(`[1.50,${text},1e2]`, "body", run)),
        `[1.50,${expected},1e2]`,
      );
    }),
    { numRuns: sized(20, 100) },
  ));

Deno.test("O3: the payloads of a batch keep their text, and parse to their values", async () =>
  await fc.assert(
    fc.property(fc.array(spread, { maxLength: 3 }), async (some) => {
      const texts = [...some, JSON.stringify('"]}'.repeat(200)), "1".repeat(300), "[1]"];
      const events = texts.map((text, i) => `{"other":${text}, "data" : ${text} ,"n":${i}}`);
      const batch = await readLargeJson(`{"events":[${events}],"z":1}`, run, BATCH_DATA);
      const elements = elementsOf(membersOf(batch)!.get("events")!)!;
      assert.deepEqual(elements.map(({ text }) => text), events);
      for (const [i, text] of texts.entries()) {
        const members = membersOf(elements[i]!)!, data = members.get("data")!;
        assert.equal(data.text, text);
        assert.deepEqual(members.get("other")!.value, JSON.parse(text));
        assert.deepEqual(
          data instanceof UnparsedJson ? await parsePayload(data, run) : data.value,
          JSON.parse(text),
        );
      }
    }),
    { numRuns: sized(20, 100) },
  ));

Deno.test("L1: a payload is read once, in pieces, and parsed in pieces only on demand", async () => {
  let pieces = 0;
  const counted: Run = async (_worstMs, work) => (pieces++, work());
  const event = await readLargeJson(
    `{"data":{"a":[[${"1,".repeat(20_000)}1]]}}`,
    counted,
    EVENT_DATA,
  );
  assert.deepEqual([event.value, event.parsedChars, pieces], [{ data: {} }, 9, 10]);
  await parsePayload(membersOf(event)!.get("data") as UnparsedJson, counted);
  assert.equal(pieces, 20);
});
