/** Checks e-mail alerts: logs in to the SMTP server, offers an envelope, and looks for unsent e-mails. It sends nothing. */
import type { EnvelopeFault, Mailer } from "../../../lib/runtime/mailer.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import type { Settings } from "../../../lib/settings/config.ts";
import type { Smtp } from "../../../lib/settings/smtp.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { alertKeys } from "../../../lib/store/rows/alerts.ts";
import { failed, type Finding, ok, warning } from "../finding.ts";
import { wordsOf } from "./fault_words.ts";
import { checkGivenUp, checkWaiting } from "./unsent.ts";

export interface MailPorts {
  mailer?(smtp: Smtp, timers: Timers): Mailer;
  timers: Timers;
}

/** Only a recipient outside the server's own domains shows whether it relays. This domain is reserved. */
const OUTSIDE_ADDRESS = "postmaster@example.net";

export async function checkEmail(
  { smtp }: Pick<Settings, "smtp">,
  host: MailPorts,
  kv: Kv,
  now: number,
): Promise<Finding[]> {
  if (smtp === null || !host.mailer) {
    const lists = await Array.fromAsync(kv.list({ prefix: alertKeys.allRecipients() }, { limit: 1 }));
    return lists.length === 0
      ? []
      : [warning("smtp", "there are addresses for e-mail alerts, but nothing is sent", "Set PM_SMTP_URL.")];
  }
  const server = await checkServer(smtp, host.mailer(smtp, host.timers)), waiting = await checkWaiting(kv);
  const isDisproved = server.status === "ok" && waiting.length > 0;
  return [...isDisproved ? [] : [server], ...waiting, ...await checkGivenUp(kv, now)];
}

export async function checkServer({ server, from }: Smtp, mailer: Mailer): Promise<Finding> {
  const where = `${server.host} port ${server.port}`;
  const offer = async (to: string): Promise<EnvelopeFault | null> => {
    const fault = await mailer.verify(to);
    return fault?.reason === "rejected" ? null : fault; // neither address needs a mailbox
  };
  const outside = await offer(OUTSIDE_ADDRESS),
    own = outside?.atRecipient ? await offer(from.address) : outside;
  if (own !== null) {
    const [what, fix] = wordsOf(own), isGreylisted = own.atRecipient && own.reason === "deferred";
    return (isGreylisted ? warning : failed)("smtp", `${where}: ${what}`, fix);
  }
  if (outside !== null && outside.reason !== "deferred") {
    const [what, fix] = wordsOf(outside);
    return warning("smtp", `${where}: for a recipient outside the sender's domain, ${what}`, fix);
  }
  const hasLogin = server.login() !== null;
  const found = `${where} ${hasLogin ? "accepts the login" : "responds"}; the sender is ${from.address}`;
  return hasLogin && (server.tls === "off" || server.tls === "optional")
    ? warning(
      "smtp",
      `${found}; the password may travel in clear text`,
      "Remove the option tls from PM_SMTP_URL.",
    )
    : ok("smtp", found);
}
