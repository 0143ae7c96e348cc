/** Whom a mail server's refusal concerns. Only `rejected` gives an e-mail up. */
import assert from "node:assert/strict";
import type { MailFaultReason } from "../../../lib/runtime/mailer.ts";
import { faultOf } from "../../../runtimes/shared/smtp/faults.ts";

const REPLIES: Record<string, [reply: string, reason: MailFaultReason][]> = {
  "MAIL FROM": [
    ["550 5.1.1 no such user", "sender"],
    ["550 5.7.1 this IP may not relay", "relay"],
  ],
  "RCPT TO": [
    ["554 5.7.1 this client may not relay", "relay"],
    ["454 4.7.1 <a@example.com>: Relay access denied", "relay"],
    ["550 relay not permitted", "relay"],
    ["553 not a domain of mine (#5.7.1)", "relay"],
    ["554 5.7.1 <a@example.com>: Recipient address rejected: Access denied", "relay"],
    ["550-5.7.1 Zugriff\n550 5.7.1 verweigert", "relay"],
    ["550 5.3.5 misconfigured", "relay"],
    ["554 no", "relay"],
    ["550 SMTP AUTH is required", "auth"],
    ["550 5.1.0 <a@example.com>: Sender address rejected: User unknown", "sender"],
    ["553 5.1.8 no such domain", "sender"],
    ["550 hourly limit reached", "account"],
    ["550 5.1.1 <a@example.com>: User unknown in relay recipient table", "rejected"],
    ["550 5.1.1 this account does not exist", "rejected"],
    ["552 5.2.2 over quota", "rejected"],
    ["550 5.4.1 Recipient address rejected: Access denied", "rejected"],
    ["550 <sender@relay.example.com> is not here, see https://example.com/limits", "rejected"],
    ["556 5.1.10 null MX", "rejected"],
    ["450 4.2.0 sender greylisted", "deferred"],
  ],
  DATA: [
    ["550 5.4.5 the account has used up today's quota", "account"],
    ["554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException", "account"],
    ["554 transaction failed", "account"],
    ["550 the from address matches no verified identity", "sender"],
    ["554 Message rejected: Email address is not verified", "sender"],
    ["554 5.2.252 SendAsDenied", "sender"],
    ["550 5.1.1 no such user", "rejected"],
    ["552 5.3.4 over the size limit", "rejected"],
    ["554 5.7.1 virus found", "rejected"],
  ],
  "AUTH LOGIN": [
    ["535 5.7.139 basic authentication is disabled", "passwords_off"],
    ["535 5.7.139 SmtpClientAuthentication is disabled for the Tenant", "passwords_off"],
    ["535 5.7.139 the user credentials were incorrect", "auth"],
  ],
};

for (const [command, replies] of Object.entries(REPLIES)) {
  Deno.test(`a refusal of ${command} is classified by its code and its text`, () => {
    const code = command.startsWith("AUTH") ? "EAUTH" : "EENVELOPE";
    for (const [response, reason] of replies) {
      const status = parseInt(response);
      assert.deepEqual(
        faultOf({ code, command, response, responseCode: status }),
        { reason, status },
        response,
      );
    }
  });
}
