/** E-mail alerts from workerd, to a real SMTP server. */
import assert from "node:assert/strict";
import { startSmtp } from "../../actors/alerts/smtp_server.ts";
import { expecting, makeEndpoint, makeTenant } from "../../e2e/process/support/api.ts";
import { eventually } from "../../support/within.ts";
import { type OnWorkers, onWorkers } from "./support/service.ts";

async function addRecipient({ call }: OnWorkers): Promise<void> {
  const { id } = await makeEndpoint(call, await makeTenant(call, "acme"), "https://example.com/in");
  await expecting(
    200,
    call("POST", `/v1/webhooks/${id}/alert-recipients`, { addresses: ["ops@example.com"] }),
  );
}

for (const [how, secure] of [["STARTTLS", false], ["implicit TLS", true]] as const) {
  Deno.test(`workers: an e-mail is sent over ${how}`, async () => {
    await using smtp = await startSmtp({ secure });
    const PM_SMTP_URL = smtp.url.replace(/\?ca=.*/, "");
    await using service = await onWorkers({ PM_SMTP_URL, DENO_CERT: smtp.caFile });
    await addRecipient(service);
    const email = await eventually("the confirmation arrives", () => smtp.received[0]);
    assert.equal(email.secure, true);
    assert.match(email.text!, /http\S+confirm/);
  });

  Deno.test(`workers: a server with an unknown certificate gets no login over ${how}`, async () => {
    await using smtp = await startSmtp({ secure });
    await using service = await onWorkers({ PM_SMTP_URL: smtp.url.replace(/\?ca=.*/, "") });
    await addRecipient(service);
    await service.workerd.says(/alert_email_deferred/);
    assert.equal(smtp.logins, 0);
  });
}
