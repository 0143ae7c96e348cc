/** Inbound mail. */
import { type Causes, NOOR, type Scene } from "../scene.ts";

const MAIL = {
  from: { address: "marta.oduya@lindenhof.example", name: "Marta Oduya" },
  to: [{ address: NOOR }],
  text: "Hello Noor",
};

/** A mail in which no field is empty. */
const FULL = {
  ...MAIL,
  to: [{ address: "desk@werkbank.example", name: "Desk" }],
  cc: [{ address: NOOR, name: "Noor Aziz" }],
  delivered_to: "noor+sales@werkbank.example",
  subject: "Offer for the standing desks",
  sent_at: "2026-09-30T23:59:50.000Z",
  message_id: "<20260930.7c1@lindenhof.example>",
  in_reply_to: "<20260929.a01@werkbank.example>",
  kind: "auto_reply",
  labels: ["sales"],
  flags: ["urgent"],
  trust: { verdict: "suspicious", spf: "softfail", dkim: "none", dmarc: "pass" },
  attachments: [
    { filename: "floor-plan.pdf", content_type: "application/pdf", size: 48_213 },
    { content_type: "image/png", size: 0 },
  ],
};

const receive = async (s: Scene, mail: object): Promise<string> =>
  `${s.mailbox}/messages/${(await s.call("POST", `${s.mailbox}/messages`, mail)).message.id}`;
const textBytes = (s: Scene, webhook_text_bytes: number) =>
  s.call("PATCH", `/v1/tenants/${s.tenant}`, { policy: { webhook_text_bytes } });
const hold = (s: Scene) => receive(s, { ...FULL, quarantine_reason: "spam" });

export const messages: Causes = {
  "message.received": {
    "every field": (s) => receive(s, FULL),
    "nothing but sender, recipients and text": (s) => receive(s, MAIL),
    "a raw mail": async (s) => {
      const mail = await Deno.readTextFile(
        new URL("../../../../../tools/demo/mails/multipart_attachment.eml", import.meta.url),
      );
      await s.call("POST", `${s.mailbox}/messages`, mail, { "content-type": "message/rfc822" });
    },
    "text cut before the character that does not fit": async (s) => {
      await textBytes(s, 10);
      await receive(s, { ...MAIL, text: "Grüße 🌱 aus Lindenhof" });
    },
    "sent again with more of its text": async (s) => {
      await textBytes(s, 10);
      const message = await receive(s, FULL);
      await textBytes(s, 100);
      await s.call("POST", `${message}/reprocess`);
    },
  },
  "message.quarantined": {
    "for a given reason": hold,
    "for its DMARC result": (s) => receive(s, { ...MAIL, trust: { ...FULL.trust, dmarc: "fail" } }),
    "for its verdict": (s) => receive(s, { ...MAIL, trust: { ...FULL.trust, verdict: "malicious" } }),
  },
  "message.released": {
    "by a key": async (s) => s.call("POST", `${await hold(s)}/release`, {}),
    "by a user": async (s) =>
      s.call("POST", `${await hold(s)}/release`, {
        user_id: "usr_01K6GZ6C9GVH2M07K5EAH4N1WP",
        reason: "Known supplier",
      }),
  },
  "message.triaged": {
    "with a category": async (s) =>
      s.call("POST", `${await receive(s, MAIL)}/triage`, {
        needs_reply: true,
        priority: "high",
        category: "sales",
      }),
    "without a category": async (s) =>
      s.call("POST", `${await receive(s, MAIL)}/triage`, {
        needs_reply: false,
        priority: "low",
        category: null,
      }),
  },
  "verification.received": {
    "from the sender's domain": (s) => receive(s, { ...MAIL, verification: { kind: "code" } }),
    "from a given domain": (s) =>
      receive(s, { ...MAIL, verification: { kind: "link", sender_domain: "Accounts.Lindenhof.example" } }),
    "seen elsewhere": async (s) => {
      const message_id = (await receive(s, MAIL)).split("/").at(-1);
      await s.call("POST", `${s.mailbox}/events`, {
        type: "verification.received",
        data: { message_id, sender_domain: "accounts.lindenhof.example", kind: "link" },
      });
    },
  },
};
