/** What a delivery's page says around a failure is no more than what is known. */
import assert from "node:assert/strict";
import { evidenceOf, type Known } from "../../routes/console/evidence.ts";
import { moment } from "../../routes/console/format.ts";

const at = (time: string) => Date.parse(`2026-12-${time}Z`);
const NOW = at("18T06:06:00");
const KNOWN: Known = {
  http_status: 500,
  url: "https://hooks.example.com/in",
  at: at("18T06:03:00"),
  same: { count: 566, since: at("17T23:47:00") },
  lastGood: at("17T23:43:00"),
  changed: at("01T00:00:00"),
};

Deno.test("evidence: says what works, how often it was alike, and when it last went well", () => {
  const cases: [why: string, known: Partial<Known>, says: string][] = [
    [
      "all is known",
      {},
      "The connection, TLS and signature are fine. 566 attempts since 23:47 got this same answer; the last good one was at 23:43.",
    ],
    [
      "changed since the last good one: the secret may be new",
      { changed: at("18T01:00:00") },
      "The connection and TLS are fine. 566 attempts since 23:47 got this same answer; the last good one was at 23:43.",
    ],
    [
      "a 401 can mean the signature",
      { http_status: 401, same: null },
      "The connection and TLS are fine. The last good one was at 23:43.",
    ],
    [
      "without TLS",
      { url: "http://127.0.0.1/", same: null, lastGood: null },
      "The connection is fine. None has succeeded yet.",
    ],
    [
      "no answer: nothing is known to work",
      { http_status: null, lastGood: at("15T05:58:00") },
      "566 attempts since 23:47 ended the same way; the last good one was at 15 Dec 05:58.",
    ],
    [
      "it works again",
      { lastGood: at("18T06:05:00") },
      "The connection, TLS and signature are fine. Others have succeeded since, the last one at 06:05.",
    ],
  ];
  for (const [why, known, says] of cases) assert.equal(evidenceOf({ ...KNOWN, ...known }, NOW), says, why);
});

Deno.test("format: a moment has its day when its time alone would mislead", () => {
  assert.equal(moment(at("18T06:04:59"), NOW), "06:04");
  assert.equal(moment(at("15T05:58:00"), NOW), "15 Dec 05:58");
  assert.equal(moment(Date.parse("2025-12-31T23:59:00Z"), NOW), "31 Dec 2025 23:59");
});
