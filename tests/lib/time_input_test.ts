/** Times as people and tools write them are read exactly, and those that do not exist are named. */
import assert from "node:assert/strict";
import { Line } from "../../cli/command.ts";
import { parseTime } from "../../lib/time_input.ts";
import { fc } from "../support/runs.ts";

const READ = [
  ["2026-10-09", "2026-10-09T00:00:00.000Z"],
  ["2024-02-29", "2024-02-29T00:00:00.000Z"],
  ["2026-10-09t12:00z", "2026-10-09T12:00:00.000Z"],
  ["2026-10-09T13:00:00 01:00", "2026-10-09T12:00:00.000Z"],
  ["2026-10-09 13:00:00.123456+01", "2026-10-09T12:00:00.123Z"],
  ["2026-10-09 06:30:00 -0530", "2026-10-09T12:00:00.000Z"],
  ["2026-10-09T12:00:00,5Z", "2026-10-09T12:00:00.500Z"],
  [" 2026-10-09 12:00:00.999999999 UTC\r\n", "2026-10-09T12:00:00.999Z"],
  ["2026-10-09T24:00:00Z", "2026-10-10T00:00:00.000Z"],
  ["0001-01-01T00:00:00Z", "0001-01-01T00:00:00.000Z"],
] as const;

const REFUSED: [cause: RegExp, texts: string[]][] = [
  [/does not exist/, ["2026-02-30T00:00:00Z", "2026-02-29", "2026-04-31", "2026-13-01", "2026-10-00"]],
  [
    /does not exist/,
    ["25:00:00Z", "24:01:00Z", "12:60Z", "12:00:61Z", "12:00+01:60"].map((time) => `2026-10-09T${time}`),
  ],
  [/no time zone/, ["2026-10-09T12:00:00"]],
  [
    /RFC 3339/,
    ["12:00+25:00", "12:00+CET", "12:00 CET", "12:00.5Z", "12Z"].map((time) => `2026-10-09T${time}`),
  ],
  [/RFC 3339/, ["01/02/2024", "26.12.2026", "20", "2026", "1790000000", "yesterday"]],
];

Deno.test("a time is read in the forms that tools print", () => {
  for (const [text, meant] of READ) assert.deepEqual(parseTime(text), { ms: Date.parse(meant) }, text);
  assert.deepEqual(parseTime("2026-10-09 12:00", "utc"), { ms: Date.parse("2026-10-09T12:00Z") });
  assert.deepEqual(parseTime("2026-10-09 12:00", "local"), { ms: Date.parse("2026-10-09T12:00") });
});

Deno.test("a time that does not exist, or is in a local form, is refused with its cause", () => {
  for (const [cause, texts] of REFUSED) {
    for (const text of texts) assert.match((parseTime(text) as { problem: string }).problem, cause, text);
  }
});

Deno.test("every valid RFC 3339 time is read as Date.parse reads it", async () => {
  const zone = fc.constantFrom("Z", "+00:00", "-00:30", "+05:45", "-12:00", "+23:59");
  await fc.assert(fc.property(fc.integer({ min: 0, max: 2e14 }), zone, (ms, zone) => {
    const text = new Date(ms).toISOString().replace("Z", zone);
    assert.deepEqual(parseTime(text), { ms: Date.parse(text) });
  }));
});

Deno.test("times: a command's flag takes a date, a local time or an age, and refuses 30 February", () => {
  const since = (value: string) => new Line({ since: value }, [], null as never).time("since")!;
  assert.equal(since("2026-10-09"), Date.UTC(2026, 9, 9));
  assert.equal(since("2026-10-09 13:00+01"), Date.UTC(2026, 9, 9, 12));
  assert.equal(since("2026-10-09T12:00"), new Date(2026, 9, 9, 12).getTime());
  assert.equal(Math.round((since("1d") - since("7d")) / 864e5), 6);
  assert.throws(() => since("2026-02-30"), /--since is a day .* does not exist/);
  assert.throws(() => since("yesterday"), /--since must be a time .* or 2h/);
});
