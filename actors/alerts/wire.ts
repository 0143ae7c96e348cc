/** Builds the sender of e-mail alerts, which wakes when a commit leaves work for it. */
import { alertKeys } from "../../lib/store/rows/alerts.ts";
import type { Pipeline } from "../delivery/wire_pipeline.ts";
import { AlertSender, type SenderDeps } from "./sender.ts";

export type EmailDeps = Pick<SenderDeps, "mailer" | "from" | "origin" | "report">;

export function wireAlertSender(d: Pipeline, email: EmailDeps): AlertSender {
  const alerts = new AlertSender({ ...d, ...email, failed: (error) => d.failed("alerts", error) });
  for (const family of [alertKeys.notices(), alertKeys.queues()]) {
    d.watched.onWrite(family, ({ op }) => op === "set" && alerts.wake());
  }
  return alerts;
}
