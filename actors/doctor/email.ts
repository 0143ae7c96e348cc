/** Checks e-mail alerts: logs in to the SMTP server, and sends nothing. */
import type { Mailer, MailFaultReason } from "../../lib/runtime/mailer.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { Settings } from "../../lib/settings/config.ts";
import type { Smtp } from "../../lib/settings/smtp/smtp.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { alertKeys } from "../../lib/store/rows/alerts.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

export interface MailPorts {
  mailer?(smtp: Smtp, timers: Timers): Mailer;
  timers: Timers;
}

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
  ca_file: ["the file of the option ca cannot be read, or has no certificate", "Name a PEM file."],
  auth: ["it refused the login", "Check the user and password in PM_SMTP_URL. Write a % in them as %25."],
};

export async function checkEmail(
  { smtp }: Pick<Settings, "smtp">,
  host: MailPorts,
  kv: Kv,
): Promise<Finding[]> {
  if (smtp === null || !host.mailer) {
    const lists = await Array.fromAsync(kv.list({ prefix: alertKeys.allRecipients() }, { limit: 1 }));
    return lists.length === 0
      ? []
      : [warning("smtp", "there are addresses for e-mail alerts, but nothing is sent", "Set PM_SMTP_URL.")];
  }
  const { server, from } = smtp, where = `${server.host} port ${server.port}`;
  const fault = await host.mailer(smtp, host.timers).verify();
  if (fault !== null) {
    const [what, fix] = FAULTS[fault.reason] ?? UNAVAILABLE;
    return [failed("smtp", `${where}: ${what}${fault.status ? ` (${fault.status})` : ""}`, fix)];
  }
  const hasLogin = server.login() !== null;
  const found = `${where} ${hasLogin ? "accepts the login" : "responds"}; the sender is ${from.address}`;
  return hasLogin && (server.tls === "off" || server.tls === "optional")
    ? [
      warning(
        "smtp",
        `${found}; the password may travel in clear text`,
        "Remove the option tls from PM_SMTP_URL.",
      ),
    ]
    : [ok("smtp", found)];
}
