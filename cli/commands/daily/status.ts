/** `status`: the dashboard's incidents and backlog, with an exit code for scripts. */
import { onOneLine } from "../../../clients/cli/text.js";
import type { ReportedIncident, StatusReport } from "../../../routes/status/route.ts";
import { openApi, searchOf } from "../../api.ts";
import { type Command, CommandLineError } from "../../command.ts";
import { WIDESPREAD_ADVICE, widespreadText } from "../../../actors/incidents/faults.ts";
import { changeText } from "../../../actors/incidents/changes/change_text.ts";
import { shellWord } from "../../shell_word.ts";
import { REJECTED_HINT } from "../rejections.ts";

const MAX_PRINTED_INCIDENTS = 20, MAX_PRINTED_ENDPOINTS = 3;

export const statusCommand: Command = {
  name: "status",
  kind: "api",
  summary: "show incidents and the backlog; exit 1 when a person must act",
  options: {
    tenant: { value: "ID", about: "only this tenant's, by your id or ten_…" },
    strict: { about: "also exit 1 at a warning, such as a single event that is being retried" },
    service: {
      about: "exit 1 only for a fault of the service, or when many receivers begin to fail at once",
    },
  },
  examples: [
    "pylota-webhooks status",
    "pylota-webhooks status --service",
    "pylota-webhooks status --tenant customer_42 --strict --json",
  ],
  async run(line) {
    const onlyService = line.has("service"), tenant_id = line.text("tenant"), api = openApi(line);
    if (onlyService && (line.has("strict") || tenant_id !== undefined)) {
      throw new CommandLineError("give --service without --strict and --tenant: it judges the whole service");
    }
    const read = (cursor?: string): Promise<StatusReport> =>
      api.call("GET", `/v1/status?${searchOf({ tenant_id, cursor })}`);
    const report = await read();
    while (line.json && report.next_cursor) {
      const { incidents, next_cursor } = await read(report.next_cursor);
      report.incidents.push(...incidents);
      report.next_cursor = next_cursor;
    }
    const { hold } = report;
    // The other lines would advise commands that a held store refuses.
    const lines = hold
      ? [`✗ ${hold.message}`, backlogLine(report), hold.fix]
      : onlyService
      ? serviceLines(report)
      : linesOf(report, tenant_id);
    line.answer(report, lines.map(onOneLine).join("\n"));
    if (onlyService) return report.service_state === "ok" ? 0 : 1;
    return report.state === "ok" || report.state === "warning" && !line.has("strict") ? 0 : 1;
  },
};

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;

const countIncidents = ({ totals }: StatusReport): number =>
  Object.values(totals.incidents).reduce((sum, count) => sum + count);

/** One line about the service, and one about its customers' receivers. */
function faultLines({ totals, service_state, delivering, outages }: StatusReport): string[] {
  const { incidents: { service, receiver }, endpoints, tenants } = totals;
  const faults = !delivering
    ? "deliveries are off"
    : service > 0
    ? plural(service, "fault")
    : service_state === "unknown"
    ? "unknown, because the key lacks platform:read"
    : outages.widespread
    ? "no known fault"
    : "no fault";
  const statuses = Object.entries(endpoints).flatMap(([status, count]) =>
    count > 0 ? `${count} ${status}` : []
  );
  return [
    `Service: ${faults}`,
    `Receivers: ${plural(receiver, "incident")}${
      receiver > 0 && tenants > 0 ? ` at ${plural(tenants, "tenant")}` : ""
    }` +
    (statuses.length > 0 ? ` (endpoints: ${statuses.join(", ")})` : ""),
    ...outages.widespread ? [`${widespreadText(outages)} ${WIDESPREAD_ADVICE}`] : [],
  ];
}

const serviceLines = (report: StatusReport): string[] => [
  report.service_state === "ok" ? "✓ The service works" : "✗ The service needs attention",
  ...faultLines(report),
  ...listed(report.incidents, report.totals.incidents.service),
];

/** The first `total` incidents, as far as they fit. */
function listed(incidents: readonly ReportedIncident[], total: number): string[] {
  const shown = incidents.slice(0, Math.min(total, MAX_PRINTED_INCIDENTS)), rest = total - shown.length;
  return [
    ...shown.flatMap(incidentLines),
    ...rest > 0 ? ["", `--json lists the other incidents (${rest}).`] : [],
  ];
}

function headline(report: StatusReport): string {
  const { state, delivering, complete } = report;
  if (!delivering) return "✗ Nothing is delivered, because the service runs with --no-deliveries.";
  if (state === "incident") return `✗ ${plural(countIncidents(report), "incident")}`;
  if (state === "ok") return "✓ No incidents";
  return complete ? "! Some events have failed or are being retried." : "! There may be an incident.";
}

const backlogLine = ({ backlog: { pending, retrying, failed }, counted_at }: StatusReport): string =>
  `Backlog: ${pending} pending, ${retrying} retrying, ${failed} failed (counted at ${counted_at})`;

function linesOf(report: StatusReport, tenant: string | undefined): string[] {
  const { backlog: { retrying, failed }, incidents } = report;
  const lines = [
    headline(report),
    backlogLine(report),
    ...report.state !== "ok" ? faultLines(report) : [],
    ...listed(incidents, countIncidents(report)),
    ...(report.source_warnings ?? []).slice(0, MAX_PRINTED_INCIDENTS)
      .flatMap((
        { id, name, message },
      ) => ["", `warning: the source ${name} (${id}) is degraded.`, `  ${message}`]),
  ];
  if (!report.complete) {
    lines.push(
      "",
      "This report is incomplete: the failed deliveries or refusing sources were too many to count exactly, or the key lacks events:read or platform:read.",
    );
  }
  const hasEndpoints = incidents.some(({ endpoints }) => endpoints.length > 0);
  if (hasEndpoints || retrying + failed > 0) {
    lines.push(
      "",
      hasEndpoints
        ? "See the endpoints with incidents: pylota-webhooks endpoints list --incidents" +
          (tenant === undefined ? "" : ` --tenant=${shellWord(tenant)}`)
        : "See which endpoints fail: pylota-webhooks endpoints list --failing",
    );
  }
  if (retrying + failed > 0) lines.push("After a receiver is fixed: pylota-webhooks resend --endpoint ID");
  return lines;
}

function incidentLines(incident: ReportedIncident): string[] {
  const { status, summary, detail, http_status, events, since, next_retry_at, endpoints, outbox, source } =
    incident;
  const facts = [
    (events > 0 || endpoints.length > 0 || outbox) &&
    (incident.events_exact === false ? "at least " : "") + plural(events, "event"),
    http_status && `HTTP ${http_status}`,
    outbox && `outbox ${outbox}`,
    since && `since ${since}`,
    source && `last at ${source.last_refused_at}`,
    next_retry_at && `next retry ${next_retry_at}`,
  ];
  const named = endpoints.slice(0, MAX_PRINTED_ENDPOINTS).map((one) =>
    `  ${one.tenant_external_id ?? one.tenant_id ?? "(all customers)"}  ${one.id}  ${one.name}`
  );
  if (endpoints.length > named.length) named.push(`  and ${endpoints.length - named.length} more`);
  if (incident.change) {
    const whose = endpoints.length > 1 ? `${incident.change.webhook_id}: ` : "";
    named.push(`  ${whose}${changeText(incident.change, (ms) => new Date(ms).toISOString())}`);
  }
  if (source) {
    named.push(
      `  ${source.tenant_external_id ?? source.tenant_id}  ${source.id}  ${source.name}`,
      `  Next: ${source.recovery}`,
    );
  } else if (status === "rejected" && !outbox) named.push(`  ${REJECTED_HINT}`);
  // With several endpoints, the detail only repeats their names.
  const more = detail === "" || endpoints.length > 1 ? "" : ` (${detail})`;
  return ["", `${status}: ${summary}${more}`, `  ${facts.filter(Boolean).join(", ")}`, ...named];
}
