/**
 * Classifies the error of an SMTP session. Pure.
 *
 * The command does not say whom a refusal concerns: Postfix refuses a sender or a client at RCPT, and hosted providers
 * do so after the message. So the enhanced status code (RFC 3463) and the text decide.
 */
import type { MailFault, MailFaultReason } from "../../../lib/runtime/mailer.ts";

export interface SmtpError {
  message?: string | undefined;
  code?: string | undefined;
  command?: string | undefined;
  response?: string | undefined;
  responseCode?: number | undefined;
}

const MAX_REPLY_CHARS = 1_000;
const ENHANCED_CODE = /(?:^\d{3}[ -]|#)[45]\.(\d\.\d{1,3})\b/;
/** Microsoft 365: password login is turned off. 5.7.139 alone may also mean a wrong password. */
const PASSWORDS_OFF = /basic authentication is|smtpclientauthentication is disabled|security defaults/;

/** The first match decides. `codes` are enhanced codes without their class. */
const RULES: readonly { reason: MailFaultReason; codes?: RegExp; words?: RegExp }[] = [
  // These two come first, because servers describe the sender's mailbox with a recipient's codes and words.
  { reason: "sender", codes: /^(1\.[78]|2\.252)$/, words: /\bsender|\bfrom (address|header)|send ?as/ },
  { reason: "account", codes: /^(4\.5|1\.90)$/, words: /submission\.exception/ },
  {
    reason: "rejected",
    codes: /^(1\.([1-46]|10)|2\.[1-3])$/,
    words: /(unknown|no such|invalid) (user|recipient|mailbox)|user unknown|mailbox (is )?full|suppress/,
  },
  { reason: "relay", words: /relay|rcpthosts|client host|\bhelo\b|\bip\b|b(lock|lack) ?list|blocked using/ },
  { reason: "auth", words: /\bauth\b|authenticat|log ?in\b|credentials/ },
  { reason: "sender", words: /(not |un)verified|\b(spf|dkim|dmarc)\b/ },
  { reason: "rejected", codes: /^(3\.4|6\.\d+)$/, words: /too (large|big)|message size|virus|\bcontent\b/ },
  { reason: "account", words: /account|quota|limit|exceeded|too many|credits|suspended|sending|to send/ },
];

/** At RCPT and without a policy's or a system's enhanced code, these replies concern the address. */
const ADDRESS_STATUSES: readonly number[] = [501, 550, 551, 552, 553, 556];

export function faultOf(error: SmtpError, inHandshake = false): MailFault {
  const { code, command, responseCode: status } = error;
  // Addresses and links are left out: `relay@example.com` says nothing about the cause.
  const text = (error.response ?? "").slice(0, MAX_REPLY_CHARS).toLowerCase().split(/\s+/)
    .filter((word) => !/@|:\/\//.test(word)).join(" ");
  if (code === "ETIMEDOUT") return { reason: "timeout" };
  if (command === "STARTTLS") return { reason: "no_starttls", status };
  if (code === "ETLS" || inHandshake) return { reason: "tls", status };
  if (PASSWORDS_OFF.test(text)) return { reason: "passwords_off", status };
  if (code === "EAUTH" || status === 530) return { reason: "auth", status };
  if (status === undefined) return { reason: "connect" };
  return { reason: reasonOfReply(command, status, text), status };
}

/** A refusal that fits no rule is retried, unless it is the usual one for an address. */
function reasonOfReply(command: string | undefined, status: number, text: string): MailFaultReason {
  // By default Postfix refuses to relay with a 4xx.
  if (status < 500) return /relay(ing| access) denied/.test(text) ? "relay" : "deferred";
  const code = ENHANCED_CODE.exec(text)?.[1] ?? "";
  const reason = RULES.find(({ codes, words }) => codes?.test(code) || words?.test(text))?.reason;
  switch (command) {
    case "MAIL FROM":
      return reason === undefined || reason === "rejected" ? "sender" : reason;
    case "RCPT TO":
      return reason ?? (ADDRESS_STATUSES.includes(status) && !/^[37]\./.test(code) ? "rejected" : "relay");
    case "DATA":
      return reason ?? "account";
    default:
      return "connect";
  }
}
