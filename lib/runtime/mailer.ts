/** The port through which e-mail alerts leave. */

export interface Email {
  from: { name: string; address: string };
  to: string;
  replyTo: string | null;
  subject: string;
  text: string;
  html: string;
  /** With angle brackets. */
  messageId: string;
  /** Unix ms. */
  date: number;
  /** Takes a one-click POST (RFC 8058). */
  unsubscribeUrl: string;
  /** The HTML refers to it as `cid:logo`. */
  logo: { contentType: string; base64: string } | null;
}

/** Why an e-mail was not accepted. Only `rejected` is final. */
export type MailFaultReason =
  | "connect"
  | "timeout"
  | "no_tls"
  | "no_starttls"
  | "tls"
  | "ca_file"
  | "auth"
  | "passwords_off"
  | "relay"
  | "account"
  | "sender"
  | "deferred"
  | "rejected"
  | "aborted";

/** Codes only: a server's text may repeat an address or a password. */
export interface MailFault {
  reason: MailFaultReason;
  /** The SMTP reply code, if there was a reply. */
  status?: number | undefined;
}

export interface EnvelopeFault extends MailFault {
  /** It is the reply to RCPT, so another recipient may be accepted. */
  atRecipient?: boolean;
}

/** Its methods never reject. Null: success. */
export interface Mailer {
  send(email: Email, signal: AbortSignal): Promise<MailFault | null>;
  /** Connects, logs in and offers an envelope for this recipient. It sends no message. */
  verify(to: string): Promise<EnvelopeFault | null>;
}
