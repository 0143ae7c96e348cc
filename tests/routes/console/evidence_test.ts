/** What a delivery's page says around a failure is no more than what is known. */
import assert from "node:assert/strict";
import { evidenceOf, type Known } from "../../../routes/console/pages/delivery/evidence.ts";
import { moment } from "../../../routes/console/format.ts";

const at = (time: string) => Date.parse(`2026-12-${time}Z`);
const NOW = at("18T06:06:00");
const KNOWN: Known = {
  http_status: 500,
  at: at("18T06:03:00"),
  same: { count: 566, since: at("17T23:47:00") },
  lastGood: at("17T23:43:00"),
};

Deno.test("evidence: says how often the result was the same and when the last success was, and never what works", () => {
  const cases: [why: string, known: Partial<Known>, says: string][] = [
    [
      "all is known",
      {},
      "566 attempts since 23:47, up to this one, got the same response; the last success was at 23:43.",
    ],
    ["a proxy may have sent it", { http_status: 502, same: null }, "The last success was at 23:43."],
    ["a new endpoint", { same: null, lastGood: null }, "No attempt has succeeded yet, not counting tests."],
    [
      "no response",
      { http_status: null, lastGood: at("15T05:58:00") },
      "566 attempts since 23:47, up to this one, failed the same way; the last success was at 15 Dec 05:58.",
    ],
    [
      "it works again",
      { lastGood: at("18T06:05:00") },
      "Other attempts have succeeded since, most recently at 06:05.",
    ],
  ];
  for (const [why, known, says] of cases) assert.equal(evidenceOf({ ...KNOWN, ...known }, NOW), says, why);
});

Deno.test("format: a moment has its day when its time alone would mislead", () => {
  assert.equal(moment(at("18T06:04:59"), NOW), "06:04");
  assert.equal(moment(at("15T05:58:00"), NOW), "15 Dec 05:58");
  assert.equal(moment(Date.parse("2025-12-31T23:59:00Z"), NOW), "31 Dec 2025 23:59");
});
