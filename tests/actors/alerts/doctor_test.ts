/** The doctor's words for a check that passes, for its summary, and for e-mails that were not sent. */
import assert from "node:assert/strict";
import { checkEmail } from "../../../actors/doctor/email/check.ts";
import { SealCheck } from "../../../actors/doctor/endpoints.ts";
import { summaryLine } from "../../../actors/doctor/finding.ts";
import { DAY_MS, SECOND_MS } from "../../../lib/limits.ts";
import { realRandom, realTimers } from "../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../lib/runtime/seal.ts";
import { smtpOf, smtpUrl } from "../../../lib/settings/smtp.ts";
import { type Scene, scene } from "./support.ts";

async function report({ mail, w }: Scene): Promise<string> {
  const smtp = smtpOf(smtpUrl.parse("smtp://127.0.0.1")),
    host = { mailer: () => mail.deps.mailer, timers: realTimers };
  const findings = await checkEmail({ smtp }, host, w.store, w.now());
  return findings.map(({ status, found }) => `${status}: ${found}`).join("\n");
}

Deno.test(
  "an alert outlasts a used-up quota, which the doctor reports meanwhile",
  scene(async (s) => {
    await s.subscribe();
    s.mail.reply = () => ({ reason: "account", status: 550 });
    await s.fail(410, 1);
    assert.match(await report(s), /^failed: 1 e-mail waits .* account's e-mails \(550\)$/);
    assert.equal((await s.site.ok("GET", s.ofEndpoint)).data[0].failed_at, null);
    s.mail.reply = () => null;
    await s.w.advance(10 * SECOND_MS);
    assert.deepEqual(s.mail.alerts(), ["disabled"]);
    assert.match(await report(s), /^ok: .*$/);
  }),
);

Deno.test(
  "the doctor reports an e-mail that was given up, for a day",
  scene(async (s) => {
    s.mail.reply = () => ({ reason: "rejected", status: 550 });
    await s.add("nobody@example.com");
    assert.match(await report(s), /^warning: e-mails to 1 address were given up/m);
    await s.w.jump(DAY_MS + SECOND_MS);
    assert.match(await report(s), /^ok: .*$/);
  }),
);

Deno.test("the doctor counts in standard terms, and its check keeps the name that scripts know", () => {
  const [finding] = new SealCheck(makeSealer(new Uint8Array(32), null, realRandom), false).summary();
  assert.deepEqual([finding!.check, finding!.found], [
    "sealed values",
    "no encrypted secrets are stored yet",
  ]);
  assert.equal(summaryLine({ ok: 13, warnings: 1, failed: 0 }), "0 failed, 1 warning, 13 passed");
  assert.equal(summaryLine({ ok: 1, warnings: 0, failed: 2 }), "2 failed, 0 warnings, 1 passed");
});
