/** The `Mailer` port over SMTP. Nodemailer is loaded with the first use. */
import type { Mailer } from "../../../lib/runtime/mailer.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import type { Smtp } from "../../../lib/settings/smtp.ts";
import type { SessionOptions } from "./session.ts";

export function smtpMailer(smtp: Smtp, timers: Timers, more: Omit<SessionOptions, "timers"> = {}): Mailer {
  const options = { timers, ...more };
  return {
    send: async (email, signal) =>
      await (await import("./session.ts")).runSession(smtp, options, email, signal),
    verify: async (to) => await (await import("./session.ts")).runSession(smtp, options, to),
  };
}
