/** `GET /v1/status`: the dashboard's incidents and backlog, in the dashboard's words. */
import * as z from "zod";
import { readTenantsOf } from "../../actors/accounts/lists.ts";
import type { IncidentDeps } from "../../actors/incidents/deps.ts";
import {
  affectedEvents,
  failedIn,
  type Incident,
  incidentsFor,
  nowOf,
} from "../../actors/incidents/incidents.ts";
import type { TenantId } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { namedScope } from "../api/api_keys.ts";
import { nameOf } from "../api/endpoints/name.ts";
import { explain, failureOf, nextRetryOf } from "../console/pages/dashboard/causes.ts";
import { instantShown, iso, isoOrNull } from "../server/schemas.ts";
import { scopeDenied } from "../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";

const incidentShown = z.object({
  status: z.string().meta({
    description: "As on the dashboard, such as `failing`, `degraded` or `rejected`.",
  }),
  summary: z.string().meta({ description: "What happens, in words for people." }),
  detail: z.string(),
  http_status: z.int().nullable().meta({ description: "The receiver's last failed response." }),
  events: z.int().meta({ description: "How many events are undelivered or were rejected." }),
  since: instantShown.nullable(),
  next_retry_at: instantShown.nullable(),
  outbox: z.string().nullable().meta({ description: "The name of the outbox that has the incident." }),
  endpoints: z.array(z.object({
    id: idOf("endpoint"),
    name: z.string(),
    tenant_id: idOf("tenant").nullable(),
    tenant_external_id: z.string().nullable().meta({ description: "Your own id of the tenant." }),
  })).meta({ description: "Empty for rejected events, and for an incident of the service or an outbox." }),
});

const statusShown = z.object({
  state: z.enum(["ok", "warning", "incident"]).meta({
    description:
      "`incident`: a person must act. `warning`: single events have failed or are being retried, " +
      "an endpoint is recovering, or the report is not `complete`.",
  }),
  delivering: z.boolean().meta({ description: "False: this instance runs with `--no-deliveries`." }),
  incidents: z.array(incidentShown).meta({ description: "The worst comes first." }),
  backlog: z.object({
    pending: z.int().meta({ description: "Deliveries that wait for their first attempt." }),
    retrying: z.int(),
    failed: z.int().meta({
      description:
        "Deliveries that a disabled endpoint missed, or that ran out of retries or were lost within the last day.",
    }),
  }),
  complete: z.boolean().meta({
    description: "False: over 1,000 endpoints have undelivered events, or the key may not see an incident. " +
      "Rejected events need `events:read`, and dead letters and outboxes need `platform:read`.",
  }),
  counted_at: instantShown,
});

export type StatusReport = z.output<typeof statusShown>;
export type ReportedIncident = z.output<typeof incidentShown>;

const rowsOf = ({ lost, endpoints }: Incident): EndpointRow[] =>
  lost?.named ?? endpoints.map(({ row }) => row);

function showIncident(
  incident: Incident,
  tenants: ReadonlyMap<TenantId | null, TenantRow>,
  now: number,
): ReportedIncident {
  const [status, summary, detail] = explain(incident, now);
  return {
    status,
    // The command prints no detail beside several endpoints.
    summary: incident.lost ? `${summary}: ${detail}` : summary,
    detail: incident.lost ? "" : detail,
    http_status: failureOf(incident)?.http_status ?? null,
    events: affectedEvents(incident),
    since: isoOrNull(incident.since),
    next_retry_at: isoOrNull(nextRetryOf(incident, now)),
    outbox: incident.outbox?.row.name ?? null,
    endpoints: rowsOf(incident).map((row) => ({
      id: row.id,
      name: nameOf(row),
      tenant_id: row.tenant_id,
      tenant_external_id: tenants.get(row.tenant_id)?.external_id ?? null,
    })),
  };
}

export const statusRoute: Route<IncidentDeps & Uses<"isDelivering">> = route({
  method: "GET",
  path: "/v1/status",
  permission: "webhooks:read",
  scope: { by: "caller" },
  summary: "Read the current incidents and the backlog of all endpoints that the key can access.",
  tag: "webhooks",
  query: { tenant_id: tenantRef.optional() },
  response: statusShown,
  status: 200,
  handler: async ({ query, key, services }) => {
    if (key.level === "identity") throw scopeDenied("the status needs a tenant-level API key or a wider one");
    const now = await nowOf(services, await namedScope(services, key, query));
    const incidents = incidentsFor(key, now), delivering = services.isDelivering;
    const rows = incidents.flatMap(rowsOf);
    const tenants = await readTenantsOf(services.kv, rows);
    const complete = now.complete && incidents.length === now.incidents.length;
    const needsAction = !delivering || incidents.some(({ cause }) => cause !== "catching_up");
    const isClear = complete && now.found.length === 0 && now.retrying === 0;
    const body: StatusReport = {
      state: needsAction ? "incident" : isClear ? "ok" : "warning",
      delivering,
      incidents: incidents.map((incident) => showIncident(incident, tenants, services.now())),
      backlog: {
        pending: Math.max(0, now.waiting - now.retrying),
        retrying: now.retrying,
        failed: failedIn(now),
      },
      complete,
      counted_at: iso(now.counted.at),
    };
    return { body };
  },
});
