/** Properties of response parsing, for generated responses in arbitrary pieces. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fc, mutated, runs } from "../../../support/runs.ts";
import { parse } from "./parse.ts";
import { STRICT, UNTIDY } from "./samples.ts";
import { sized } from "../../../support/sizes.ts";

const cuts = fc.array(fc.nat(), { maxLength: 8 });

function split(response: string, at: readonly number[]): string[] {
  const ends = [0, ...at.map((cut) => cut % (response.length + 1)).sort((a, b) => a - b), response.length];
  return ends.slice(1).map((end, i) => response.slice(ends[i], end));
}

const byte = fc.integer({ min: 0, max: 255 }).map((code) => String.fromCharCode(code));
const FLAWS = [
  "interim",
  "line_feeds",
  "control",
  "space",
  "fold",
  "no_colon",
  "blank_first",
  "length",
  "excess",
] as const;

const model = fc.record({
  status: fc.constantFrom(200, 201, 299, 302, 400, 429, 503),
  seconds: fc.nat(999),
  chunks: fc.array(fc.string({ unit: byte, minLength: 1, maxLength: 20 }), { maxLength: 4 }),
  chunked: fc.boolean(),
  /** Moves the end of the first packet, and of the first piece, through the rest of the response. */
  padding: fc.oneof(
    fc.constant(0),
    fc.integer({ min: 300, max: 520 }),
    fc.integer({ min: 3_900, max: 4_620 }),
  ),
  flaws: fc.oneof(fc.constant([]), fc.subarray([...FLAWS], { maxLength: 2 }), fc.subarray([...FLAWS])),
});
type Model = typeof model extends fc.Arbitrary<infer T> ? T : never;

function write({ status, seconds, chunks, chunked, padding, flaws }: Model): string {
  const when = (flaw: typeof FLAWS[number], text: string) => (flaws as string[]).includes(flaw) ? text : "";
  const eol = when("line_feeds", "\n") || "\r\n", colon = `${when("space", " ")}:`, body = chunks.join("");
  return [
    when("blank_first", eol),
    when("interim", `HTTP/1.1 100 Continue${eol}${eol}HTTP/1.1 103 Hints${eol}Retry-After: 1000${eol}${eol}`),
    `HTTP/1.1 ${status} Words${eol}Set-Cookie: a=${when("control", "\x01")}b${"c".repeat(padding)}${eol}`,
    when("no_colon", `a warning${eol}`),
    `Retry-After${colon}${when("fold", eol)} ${seconds}${eol}`,
    when("length", `Content-Length: ${body.length}${eol}`),
    chunked ? `Transfer-Encoding${colon} chunked` : `Content-Length${colon} ${body.length}`,
    eol + eol,
    chunked ? [...chunks, ""].map((data) => data.length.toString(16) + eol + data + eol).join("") : body,
    when("excess", "HTTP/1.1 418 Teapot\r\nContent-Length: 0\r\n\r\n"),
  ].join("");
}

test("a response is read as it was meant, and keeps its connection only without a flaw", async () =>
  await fc.assert(
    fc.property(model, cuts, async (meant, at) => {
      assert.deepEqual(await parse(split(write(meant), at)), {
        status: meant.status,
        retryAfter: String(meant.seconds),
        body: meant.chunks.join(""),
        fault: null,
        reusable: meant.flaws.length === 0,
      });
    }),
    runs(sized(40, 200)),
  ));

const samples = fc.tuple(
  fc.constantFrom(
    ...[...STRICT, ...UNTIDY].map(([, response]) => response).filter(({ length }) => length < 400),
  ),
  fc.constantFrom("200", "204", "500"),
).map(([response, status]) => response.replace("STATUS", status));
const insertion = fc.oneof(
  byte,
  fc.constantFrom(
    "\r",
    "\n",
    "\r\n",
    " ",
    "\t",
    ":",
    ";",
    ",",
    "0",
    "f",
    "Content-Length: 1\r\n",
    "Connection: close\r\n",
    "Transfer-Encoding: chunked\r\n",
  ),
);
const damaged = mutated(
  fc.oneof(samples, model.map(write), model.map((meant) => write({ ...meant, flaws: [] }))),
  insertion,
);

test("damaged bytes give the same result however they are split", async () =>
  await fc.assert(
    fc.property(damaged, cuts, async (response, at) => {
      const whole = await parse([response]), pieces = await parse(split(response, at));
      // Line breaks after a last chunk are harmless, and are noticed only when they arrive by themselves.
      assert.deepEqual(pieces, { ...whole, reusable: whole.reusable && pieces.reusable });
      if (whole.status > 0) assert.match(response, new RegExp(`HTTP/ ?[\\d.]+[ \\t]+${whole.status}`, "i"));
    }),
    runs(sized(60, 300)),
  ));

test("L1: a long head waits for its turn every few KB, and a short one never", async () => {
  for (const [length, expected] of [[3_000, 0], [41_000, 9]] as const) {
    let turns = 0;
    const pace = () => Promise.resolve(void turns++);
    const { status } = await parse([`HTTP/1.1 200 OK\r\nA: ${"x".repeat(length)}\r\n\r\n`], pace);
    assert.deepEqual([status, turns], [200, expected]);
  }
});

test("L1: an untidy head waits for its turn after its first packet", async () => {
  for (const [interim, expected] of [[1, 0], [200, 1]] as const) {
    let turns = 0;
    const pace = () => Promise.resolve(void turns++);
    const { status } = await parse(["HTTP/1.1 100\n\n".repeat(interim) + "HTTP/1.1 204\n\n"], pace);
    assert.deepEqual([status, turns], [204, expected]);
  }
});
