/** `endpoints list`: the endpoints of all tenants, or of one scope. */
import { type Json, openApi } from "../../api.ts";
import { type Command, CommandLineError, table } from "../../command.ts";
import { collectionPath, LIMIT, limitOf, TENANT } from "./common.ts";
import { shownUrl } from "./options/chat_options.ts";
import { audienceOf, stateOf } from "./state.ts";
import type { EndpointStatus } from "../../../actors/delivery/endpoints/status.ts";

type Column = [head: string, cell: (endpoint: Json) => unknown];

const TENANT_COLUMN: Column = [
  "TENANT",
  (one) => one.tenant_external_id ?? one.tenant_id ?? `(${audienceOf(one)})`,
];
const STATUSES = [
  "new",
  "healthy",
  "degraded",
  "failing",
  "recovering",
  "paused",
  "disabled",
] satisfies EndpointStatus[];

const statusOf = (endpoint: Json): string => endpoint.enabled ? endpoint.status : stateOf(endpoint);

/** @param leading the columns after the id */
function endpointTable(endpoints: readonly Json[], leading: readonly Column[]): string {
  const columns: Column[] = [
    ["ID", ({ id }) => id],
    ...leading,
    ["FAILURES", (one) => one.consecutive_failures],
    ["EVENTS", ({ events }) => events.join()],
    ["URL", shownUrl],
  ];
  if (endpoints.some((one) => one.external_id)) columns.push(["EXTERNAL ID", (one) => one.external_id]);
  return table(endpoints.map((one) => columns.map(([, cell]) => cell(one))), columns.map(([head]) => head));
}

export const listEndpointsCommand: Command = {
  name: "endpoints list",
  kind: "api",
  summary: "list the endpoints of all tenants, or only those that fail",
  options: {
    tenant: { ...TENANT, about: "only this tenant's, by your id or ten_…" },
    own: { about: "only those of your key's own scope, without its tenants'" },
    failing: {
      about:
        "only those whose last attempt failed, whatever their status, that are degraded, or that the service disabled",
    },
    incidents: { about: 'only those with an incident, as "status" lists them' },
    status: { value: "STATUS", about: "only those with this status", choices: STATUSES },
    "payload-version": { value: "NAME", about: "only those on this payload version" },
    limit: { ...LIMIT, about: "at most this many, newest first (default: all)" },
  },
  examples: [
    "pylota-webhooks endpoints list --incidents",
    "pylota-webhooks endpoints list --failing",
    "pylota-webhooks endpoints list --tenant customer_42",
  ],
  async run(line) {
    const hasTenant = line.text("tenant") !== undefined, onlyFailing = line.has("failing");
    if (hasTenant && line.has("own")) throw new CommandLineError("give --tenant or --own, not both");
    const isWide = !hasTenant && !line.has("own");
    const query = {
      ...isWide && { include_tenants: "true" },
      ...onlyFailing && { failing: "true" },
      ...line.has("incidents") && { incident: "true" },
      status: line.text("status"),
      payload_version: line.text("payload-version"),
    };
    const limit = line.text("limit") === undefined ? Infinity : limitOf(line);
    const data = await openApi(line).list(collectionPath(line), query, limit);
    const columns: Column[] = [["STATE", statusOf], ["WAITING", ({ backlog }) => backlog.waiting]];
    if (data.some((one) => one.payload_version)) columns.push(["VERSION", (one) => one.payload_version]);
    if (query.incident) columns.splice(1, 0, ["REASON", (one) => one.status_reason]);
    const text = endpointTable(data, hasTenant ? columns : [TENANT_COLUMN, ...columns]);
    const none = query.incident ? "No endpoint has an incident." : "No endpoint is failing.";
    const isPlain = onlyFailing !== line.has("incidents") && !query.status && !query.payload_version;
    line.answer({ data }, isPlain && data.length === 0 ? none : text);
  },
};
