/** `status`: the dashboard's incidents and backlog, with an exit code for scripts. */
import { onOneLine } from "../../../clients/cli/text.js";
import type { ReportedIncident, StatusReport } from "../../../routes/status/route.ts";
import { openApi, searchOf } from "../../api.ts";
import type { Command } from "../../command.ts";

const MAX_PRINTED_INCIDENTS = 20, MAX_PRINTED_ENDPOINTS = 3;

export const statusCommand: Command = {
  name: "status",
  kind: "api",
  summary: "show incidents and the backlog; exit 1 when a person must act",
  options: {
    tenant: { value: "ID", about: "only this tenant's, by your id or ten_…" },
    strict: { about: "also exit 1 at a warning, such as a single event that is being retried" },
  },
  examples: ["pylota-webhooks status", "pylota-webhooks status --tenant customer_42 --strict --json"],
  async run(line) {
    const query = searchOf({ tenant_id: line.text("tenant") });
    const report: StatusReport = await openApi(line).call("GET", `/v1/status?${query}`);
    line.answer(report, linesOf(report).map(onOneLine).join("\n"));
    return report.state === "ok" || report.state === "warning" && !line.has("strict") ? 0 : 1;
  },
};

function headline({ state, delivering, incidents, complete }: StatusReport): string {
  if (!delivering) return "✗ Nothing is delivered, because the service runs with --no-deliveries.";
  if (state === "incident") {
    return `✗ ${incidents.length} ${incidents.length === 1 ? "incident" : "incidents"}`;
  }
  if (state === "ok") return "✓ No incidents";
  return complete ? "! Some events have failed or are being retried." : "! There may be an incident.";
}

function linesOf(report: StatusReport): string[] {
  const { backlog: { pending, retrying, failed }, incidents } = report;
  const lines = [
    headline(report),
    `Backlog: ${pending} pending, ${retrying} retrying, ${failed} failed (counted at ${report.counted_at})`,
    ...incidents.slice(0, MAX_PRINTED_INCIDENTS).flatMap(incidentLines),
  ];
  if (incidents.length > MAX_PRINTED_INCIDENTS) lines.push("", "--json lists the other incidents.");
  if (!report.complete) {
    lines.push(
      "",
      "This report is incomplete: too many endpoints have a backlog, or the key lacks events:read or platform:read.",
    );
  }
  if (retrying + failed > 0) {
    lines.push(
      "",
      "See which endpoints fail: pylota-webhooks endpoints list --failing",
      "After a receiver is fixed: pylota-webhooks resend --endpoint ID",
    );
  }
  return lines;
}

function incidentLines(incident: ReportedIncident): string[] {
  const { status, summary, detail, http_status, events, since, next_retry_at, endpoints, outbox } = incident;
  const facts = [
    (events > 0 || endpoints.length > 0 || outbox) && `${events} ${events === 1 ? "event" : "events"}`,
    http_status && `HTTP ${http_status}`,
    outbox && `outbox ${outbox}`,
    since && `since ${since}`,
    next_retry_at && `next retry ${next_retry_at}`,
  ];
  const named = endpoints.slice(0, MAX_PRINTED_ENDPOINTS).map((one) =>
    `  ${one.tenant_external_id ?? one.tenant_id ?? "(all customers)"}  ${one.id}  ${one.name}`
  );
  if (endpoints.length > named.length) named.push(`  and ${endpoints.length - named.length} more`);
  // With several endpoints, the detail only repeats their names.
  const more = detail === "" || endpoints.length > 1 ? "" : ` (${detail})`;
  return ["", `${status}: ${summary}${more}`, `  ${facts.filter(Boolean).join(", ")}`, ...named];
}
