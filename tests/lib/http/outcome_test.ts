/** What an answer or a failure means for a delivery, and how long `Retry-After` makes it wait. */
import assert from "node:assert/strict";
import { attemptError } from "../../../lib/store/rows/attempts.ts";
import { classifyCode, classifyResponse, isOurCode } from "../../../lib/http/outcome.ts";
import { MAX_RETRY_AFTER_MS, parseRetryAfter } from "../../../lib/http/retry_after.ts";
import { headersToKeep } from "../../../lib/http/dial_result.ts";
import { dialOutcome } from "../../../lib/http/guard/dial_outcome.ts";
import { fc } from "../../support/runs.ts";

const NOW = Date.UTC(2026, 9, 1, 12, 0, 0);

Deno.test("outcome: any 2xx succeeds, every other status has its code", () => {
  const expected: [from: number, to: number, error: string][] = [
    [300, 399, "redirect"],
    [400, 409, "status_4xx"],
    [410, 410, "status_410"],
    [411, 499, "status_4xx"],
    [500, 599, "status_5xx"],
  ];
  for (let status = 200; status < 300; status++) {
    assert.deepEqual(classifyResponse(status, "60", NOW), { kind: "succeeded", httpStatus: status });
  }
  for (const [from, to, error] of expected) {
    for (let status = from; status <= to; status++) {
      assert.deepEqual(classifyResponse(status, null, NOW), { kind: "failed", error, httpStatus: status });
    }
  }
});

Deno.test("outcome: whatever a receiver answers, the code is one the log knows", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 999 }), fc.option(fc.string()), (status, retryAfter) => {
      const outcome = classifyResponse(status, retryAfter, NOW);
      if (outcome.kind === "failed") attemptError.parse(outcome.error);
    }),
  );
});

Deno.test("outcome: Retry-After counts on 429 and 503 alone", () => {
  for (const status of [429, 503]) {
    const outcome = classifyResponse(status, "120", NOW);
    assert.equal(outcome.kind === "failed" && outcome.retryAfterMs, 120_000);
  }
  for (const status of [400, 500, 502, 301, 410]) {
    assert.equal("retryAfterMs" in classifyResponse(status, "120", NOW), false);
  }
});

Deno.test("outcome: Retry-After as a delay or as a time, at most 24 h, nothing else", () => {
  const rows: [value: string | null, ms: number | null, reason: string][] = [
    ["1", 1_000, "seconds"],
    [" 30 ", 30_000, "white space round it"],
    ["0", null, "no pause"],
    ["86400", MAX_RETRY_AFTER_MS, "24 h"],
    ["86401", MAX_RETRY_AFTER_MS, "capped"],
    ["9".repeat(400), MAX_RETRY_AFTER_MS, "capped, beyond any number"],
    ["Thu, 01 Oct 2026 12:01:00 GMT", 60_000, "HTTP date"],
    ["Thursday, 01-Oct-26 12:01:00 GMT", 60_000, "RFC 850 date"],
    ["Thu, 01 Oct 2026 11:59:00 GMT", null, "a date gone by"],
    ["Sat, 01 Oct 2050 12:00:00 GMT", MAX_RETRY_AFTER_MS, "a far date, capped"],
    ["-5", null, "negative"],
    ["1.5", 2_000, "a fraction, rounded up"],
    ["60.0", 60_000, "a whole number written as a float"],
    ["0.0", null, "no pause"],
    ["1e3", null, "not digits"],
    ["soon", null, "no date"],
    ["2026", 2_026_000, "digits are seconds, not a year"],
    [String(NOW / 1_000 + 60), 60_000, "Unix seconds"],
    [`${NOW / 1_000 + 60}.5`, 60_500, "Unix seconds with a fraction"],
    [String(NOW + 60_000), 60_000, "Unix milliseconds"],
    [String(NOW / 1_000 - 5), null, "a Unix time gone by"],
    ["2147483647", MAX_RETRY_AFTER_MS, "no time near ours"],
    ["2026-10-01T12:01:00.000Z", 60_000, "ISO date"],
    ["2026-10-01T14:01:00+02:00", 60_000, "ISO date with an offset"],
    ["2026-10-01 08:31:00 -0330", 60_000, "with spaces"],
    ["2026-10-01T12:01:00.000000", 60_000, "no zone is UTC"],
    ["2026-13-01T12:01:00Z", null, "no such month"],
    ["60s", 60_000, "a unit"],
    ["2 Minutes", 120_000, "a word"],
    ["1m30.2s", 91_000, "two units"],
    ["500ms", 1_000, "milliseconds, rounded up"],
    ["0s", null, "no pause"],
    ["5 months", null, "an unknown unit"],
    ["60s or so", null, "more text"],
    ["", null, "empty"],
    [null, null, "absent"],
  ];
  for (const [value, ms, reason] of rows) assert.equal(parseRetryAfter(value, NOW), ms, reason);
});

Deno.test("outcome: a time in Retry-After is measured against the response's Date, wherever that stands", () => {
  const others = Array.from({ length: 30 }, (_, i): [string, string] => [`x-${i}`, "1"]);
  const waitOf = (retryAfter: string, date: string) => {
    const headers = headersToKeep([...others, ["Date", date]]);
    const response = { kind: "response", status: 429, retryAfter, headers, body: new Uint8Array() } as const;
    const { outcome } = dialOutcome(response, new URL("https://a.test/"), () => NOW);
    return outcome.kind === "failed" && outcome.retryAfterMs;
  };
  for (const theirs of [NOW - 3_600_000, NOW + 3_600_000]) {
    const at = new Date(theirs + 60_000);
    for (const form of [at.toUTCString(), at.toISOString(), `${+at}`, `${+at / 1_000}`, "60"]) {
      assert.equal(waitOf(form, new Date(theirs).toUTCString()), 60_000, form);
    }
  }
  assert.equal(waitOf(new Date(NOW + 60_000).toUTCString(), "today"), 60_000);
  assert.equal(waitOf("60", new Date(5_000).toUTCString()), 60_000);
});

Deno.test("outcome: one table of error codes, a numeric timeout code included", () => {
  const rows: [code: string, error: string][] = [
    ["ECONNREFUSED", "connect"],
    ["ECONNRESET", "connect"],
    ["EHOSTUNREACH", "connect"],
    ["UND_ERR_SOCKET", "connect"],
    ["HPE_INVALID_CONSTANT", "connect"],
    ["UND_ERR_CONNECT_TIMEOUT", "timeout"],
    ["ETIMEDOUT", "timeout"],
    [String(23), "timeout"],
    ["TimeoutError", "timeout"],
    ["DEPTH_ZERO_SELF_SIGNED_CERT", "tls"],
    ["ERR_TLS_CERT_ALTNAME_INVALID", "tls"],
    ["ERR_SSL_WRONG_VERSION_NUMBER", "tls"],
    ["constructor", "connect"],
  ];
  for (const [code, error] of rows) assert.equal(classifyCode(code), error, code);
});

Deno.test("D4: codes of our own making are told apart", () => {
  for (const code of ["EMFILE", "ENOBUFS", "shutdown"]) assert.equal(isOurCode(code), true, code);
  for (const code of ["ECONNREFUSED", "ETIMEDOUT", "deadline", "ENETUNREACH"]) {
    assert.equal(isOurCode(code), false, code);
  }
});
