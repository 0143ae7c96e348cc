/** What people are told of a failed attempt fits the code that came. */
import assert from "node:assert/strict";
import { ATTEMPT_ERRORS, type AttemptError } from "../../../lib/failures/attempt_errors.ts";
import { diagnose } from "../../../lib/destinations/diagnosis.ts";
import { classifyResponse } from "../../../lib/http/outcome.ts";

const SIGNATURE = /signature|secret/i;

Deno.test("diagnosis: a status is stated as observed, its causes as possible, and the signature only where it can be one", () => {
  for (let status = 300; status < 600; status++) {
    const outcome = classifyResponse(status, null, 0);
    assert.ok(outcome.kind === "failed");
    const { what, help } = diagnose({ error: outcome.error, http_status: status })!;
    const observed =
      `^The receiver responded with (status )?${status}( [A-Z]\\w+)*(, and redirects are not followed)?\\.$`;
    assert.match(what, new RegExp(observed));
    assert.match(help, /\b(may|probably|usually|If)\b/, String(status));
    assert.equal(SIGNATURE.test(help), [400, 401, 403].includes(status), String(status));
  }
});

Deno.test("diagnosis: common statuses name their likely cause", () => {
  const cases: [status: number, says: RegExp][] = [
    [401, /may expect credentials/],
    [404, /URL may be wrong/],
    [405, /does not accept POST/],
    [409, /duplicate/],
    [413, /size limit/],
    [429, /rate limit/],
    [502, /usually comes from a proxy/],
    [504, /may still have processed the event/],
    [522, /proxy or CDN/],
  ];
  for (const [status, says] of cases) {
    assert.match(
      diagnose({ error: status < 500 ? "status_4xx" : "status_5xx", http_status: status })!.help,
      says,
    );
  }
});

Deno.test("diagnosis: a 401 does not prove that the endpoint's credentials are wrong", () => {
  for (const cause of ["credentials_rejected", "oauth2_token_rejected"]) {
    const { what, help } = diagnose({ error: "status_4xx", http_status: 401, cause })!;
    assert.doesNotMatch(what, /reject|wrong/);
    assert.match(help, /signature verification may have failed/);
  }
});

Deno.test("diagnosis: every code says in one sentence what happened, and then what helps", () => {
  for (const error of Object.keys(ATTEMPT_ERRORS) as AttemptError[]) {
    const { what, help } = diagnose({ error, http_status: null })!;
    assert.match(what, /^[A-Z][^.]+\.$/, error);
    assert.match(help, /^[A-Z].+\.$/, error);
  }
  assert.equal(diagnose({ error: null, http_status: 204 }), null);
});

Deno.test("diagnosis: a 400 speaks of both mistakes after which our own examples answer it", () => {
  const { help } = diagnose({ error: "status_4xx", http_status: 400 })!;
  assert.match(help, /secret.*raw body/);
});

Deno.test("diagnosis: a timeout names the time that the attempt had", () => {
  const said = (duration_ms: number) => diagnose({ error: "timeout", http_status: null, duration_ms })!.what;
  assert.equal(said(999), "No response within 1 second.");
  assert.equal(said(30_600), "No response within 30 seconds.");
  assert.equal(said(3), "No response in time.");
});
