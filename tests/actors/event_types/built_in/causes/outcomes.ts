/** What became of outbound mail, and whom none is sent to any more. */
import { type Causes, NOOR, type Scene } from "../scene.ts";

const MARTA = "marta.oduya@lindenhof.example", JOERG = "joerg@lindenhof.example";

/** Queues a mail to Marta and Jörg. @returns its path. */
async function queue(s: Scene): Promise<string> {
  const { message } = await s.call("POST", `${s.mailbox}/messages`, {
    direction: "outbound",
    from: { address: NOOR, name: "Noor Aziz" },
    to: [{ address: MARTA, name: "Marta Oduya" }],
    cc: [{ address: JOERG }],
    subject: "Re: Offer for the standing desks",
    in_reply_to: "<20260930.7c1@lindenhof.example>",
    text: "Hello Marta",
  });
  return `${s.mailbox}/messages/${message.id}`;
}

/** Queues a mail and reports outcomes of it, one after the other. */
const report = (...outcomes: object[]) => async (s: Scene) => {
  const message = await queue(s);
  for (const outcome of outcomes) await s.call("POST", `${message}/outcomes`, outcome);
};
const SENT = { outcome: "sent", provider: "northrelay" };
const BOUNCED = { outcome: "bounced", recipient: MARTA, bounce_type: "hard" };
const suppress = (s: Scene, more = {}) =>
  s.call("POST", `${s.mailbox}/suppressions`, { address: MARTA, ...more });

export const outcomes: Causes = {
  "message.sent": {
    "by the first provider": report(SENT),
    "by the fall-back": report({ ...SENT, provider_message_id: "nr-7f3a91c2", sent_via_fallback: true }),
  },
  "message.delivered": {
    "with a code": report(SENT, { outcome: "delivered", recipient: MARTA, smtp_code: 250 }),
    "without a code": report(SENT, { outcome: "delivered", recipient: JOERG }),
  },
  "message.deferred": {
    "with an answer": report(SENT, {
      outcome: "deferred",
      recipient: MARTA,
      smtp_code: 451,
      smtp_response: "4.7.1 Greylisted",
    }),
    "without an answer": report(SENT, { outcome: "deferred", recipient: MARTA }),
  },
  "message.bounced": {
    "hard": report(SENT, { ...BOUNCED, smtp_code: 550, smtp_response: "5.1.1 No such mailbox" }),
    "soft, without an answer": report(SENT, { ...BOUNCED, bounce_type: "soft" }),
  },
  "message.complained": {
    "after its delivery": report(
      SENT,
      { outcome: "delivered", recipient: MARTA },
      { outcome: "complained", recipient: MARTA },
    ),
  },
  "message.rejected": {
    "with a detail": report({ outcome: "rejected", reason: "attachment_type", detail: "No executables" }),
    "without a detail": report({ outcome: "rejected", reason: "policy" }),
  },
  "message.failed": {
    "by every provider": report({ outcome: "failed", reason: "providers_unavailable" }),
  },
  "message.uncertain": {
    "with our fix": report({ outcome: "uncertain", reason: "timeout_after_data" }),
    "with the provider's fix": report({ outcome: "uncertain", reason: "no_answer", fix: "Ask northrelay." }),
  },
  "message.reconciled": {
    "as sent": report({ outcome: "uncertain", reason: "no_answer" }, {
      outcome: "reconciled",
      status: "sent",
    }),
    "as failed": report(
      { outcome: "uncertain", reason: "no_answer" },
      { outcome: "reconciled", status: "failed" },
    ),
  },
  "message.suppressed": {
    "when it is queued": async (s) => {
      await suppress(s);
      await queue(s);
    },
    "as an outcome": report({ outcome: "suppressed", recipients: [JOERG, MARTA] }),
  },
  "message.canceled": {
    "before it is sent": report({ outcome: "canceled" }),
  },
  "suppression.created": {
    "on request": suppress,
    "on request, for a message": async (s) =>
      suppress(s, { reason: "complaint", source_message_id: (await queue(s)).split("/").at(-1) }),
    "after a hard bounce": report(SENT, BOUNCED),
    "after a complaint": report(
      SENT,
      { outcome: "delivered", recipient: MARTA },
      { outcome: "complained", recipient: MARTA },
    ),
  },
};
