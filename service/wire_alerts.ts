/** What the system needs to send e-mail alerts: the host's mailer, the settings, and their log lines and metric. */
import type { SystemDeps } from "../actors/system.ts";
import type { Settings } from "../lib/settings/config.ts";
import { ConfigError } from "../lib/settings/config_error.ts";
import { consoleUrlOf } from "../lib/settings/public_url.ts";
import { isEndpointSubject } from "../lib/store/rows/alerts.ts";
import type { Host } from "./host.ts";
import type { Foundation } from "./wire_system.ts";

/** @throws ConfigError when the settings ask for e-mail and the host cannot send any */
export function requireMailer(host: Host, { smtp }: Settings): void {
  if (smtp !== null && !host.mailer) {
    throw new ConfigError(["PM_SMTP_URL must not be set: this runtime cannot send e-mail."]);
  }
}

/** @param port the one that the service listens on. @returns undefined without `PM_SMTP_URL` */
export function wireAlerts(foundation: Foundation, port: () => number): SystemDeps["email"] {
  const { host, config, telemetry: { log, metrics } } = foundation;
  if (config.smtp === null) return undefined;
  return {
    mailer: host.mailer!(config.smtp, host.timers),
    from: config.smtp.from,
    origin: () => consoleUrlOf(config, port())!, // the settings have a host name wherever one is needed
    report({ result, kind, subject, fault }) {
      metrics.count("alert_emails_total", { kind: kind === "confirmation" ? kind : "alert", result });
      const about = isEndpointSubject(subject) ? { endpoint_id: subject } : {};
      if (fault === null) log.info(`alert_email_${result}`, { ...about, kind });
      else log.warn(`alert_email_${result}`, { ...about, kind, ...fault });
    },
  };
}
