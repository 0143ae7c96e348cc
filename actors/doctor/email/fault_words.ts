/** What the doctor says about a fault of the mail server, and how to fix it. */
import type { MailFault, MailFaultReason } from "../../../lib/runtime/mailer.ts";

type Words = [what: string, fix: string];

const UNAVAILABLE: Words = ["it refuses the session", "Check the server's log, or your provider's status."];
const FAULTS: Partial<Record<MailFaultReason, Words>> = {
  connect: [
    "the connection failed",
    "Check the host and port in PM_SMTP_URL, and whether the port needs smtp:// or smtps://.",
  ],
  timeout: [
    "it does not respond",
    "Check whether the port needs smtps://, and that no firewall blocks it: many clouds block port 25.",
  ],
  no_tls: [
    "the port does not speak TLS",
    "Use smtp:// instead of smtps:// in PM_SMTP_URL: it switches to TLS with STARTTLS. Or use the server's TLS port, usually 465.",
  ],
  no_starttls: [
    "it does not offer STARTTLS",
    "Use a port with TLS. To send everything, even the password, in clear text, add ?tls=off to PM_SMTP_URL.",
  ],
  tls: [
    "the TLS handshake failed",
    "Use the host name in the server's certificate. For a private authority add ?ca=/path/ca.pem to PM_SMTP_URL.",
  ],
  ca_file: [
    "the file of the option ca cannot be read, is not in the encoding UTF-8, or has no certificate",
    "Name a PEM file in UTF-8.",
  ],
  auth: [
    "it refused the login, or needs one",
    "Check the user and password in PM_SMTP_URL. Write a % in them as %25.",
  ],
  passwords_off: [
    "it has password login turned off",
    "With Microsoft 365, send through a relay connector, without a login. See docs/guides/email-alerts.md, Microsoft 365.",
  ],
  relay: [
    "it refuses to relay",
    "Add a login to PM_SMTP_URL, or allow this machine's IP address on the mail server.",
  ],
  sender: [
    "it refuses the sender",
    "Set PM_SMTP_FROM to an address that your provider has verified for this account.",
  ],
  account: [
    "it refuses this account's e-mails",
    "Check the account's sending quota and status at your provider.",
  ],
  deferred: ["it asks to try again later", UNAVAILABLE[1]],
};

export function wordsOf({ reason, status }: MailFault): Words {
  const [what, fix] = FAULTS[reason] ?? UNAVAILABLE;
  return [status ? `${what} (${status})` : what, fix];
}
