/** `GET /v1/status`: the dashboard's incidents and backlog, in the dashboard's words. */
import * as z from "zod";
import { readTenantsOf } from "../../actors/accounts/tenants/lists.ts";
import type { IncidentDeps } from "../../actors/incidents/deps.ts";
import {
  endpointsOf,
  failedIn,
  type Incident,
  incidentsFor,
  isCutOff,
  type Now,
  nowOf,
  readsSources,
} from "../../actors/incidents/incidents.ts";
import type { TenantId } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { recoveryOf } from "../../lib/sources/providers.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { namedScope } from "../api/api_keys.ts";
import { nameOf } from "../api/endpoints/name.ts";
import { explain, failureOf, nextRetryOf } from "../console/pages/dashboard/causes.ts";
import { instantShown, iso, isoOrNull, listQuery, pageSize } from "../server/schemas.ts";
import { scopeDenied } from "../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { affectedEvents, positionOf } from "../../actors/incidents/ranking.ts";
import { FAULTS, serviceStateOf } from "../../actors/incidents/faults.ts";
import { describeHold, fixOfHold } from "../../lib/store/live/hold.ts";
import { listSorted } from "../../lib/store/listing.ts";
import { page, type PageDeps } from "../server/cursor.ts";
import { changesBefore, type IncidentChange } from "../../actors/incidents/changes/of_incidents.ts";
import { changeShown } from "../../actors/incidents/changes/show.ts";

const DEFAULT_INCIDENTS = 1_000, MAX_WITH_CHANGE = 20;

const incidentShown = z.object({
  fault: z.enum(FAULTS).meta({
    description:
      "Who has to act. `service`: its operator. `sender`: the application whose events are rejected or lack a form, or a source that refuses requests. " +
      "`receiver`: the endpoint's owner.",
  }),
  status: z.string().meta({
    description: "As on the dashboard, such as `failing`, `degraded` or `rejected`.",
  }),
  summary: z.string().meta({ description: "What happens, in words for people." }),
  detail: z.string(),
  http_status: z.int().nullable().meta({ description: "The receiver's last failed response." }),
  events: z.int().meta({ description: "How many events are undelivered or were rejected." }),
  events_exact: z.boolean().meta({ description: "False: `events` is a lower bound." }),
  since: instantShown.nullable(),
  change: changeShown.extend({ webhook_id: idOf("endpoint") }).nullable().optional().meta({
    description:
      `The change before the failures of one of its endpoints. Only the first ${MAX_WITH_CHANGE} incidents of a page have this field.`,
  }),
  next_retry_at: instantShown.nullable(),
  outbox: z.string().nullable().meta({ description: "The name of the outbox that has the incident." }),
  source: z.object({
    id: idOf("source"),
    name: z.string(),
    provider: z.string(),
    tenant_id: idOf("tenant"),
    tenant_external_id: z.string().nullable().meta({ description: "Your own id of the tenant." }),
    last_refused_at: instantShown,
    recovery: z.string().meta({ description: "What to do at the provider about the refused requests." }),
  }).optional().meta({
    description:
      "The source that has refused `events` requests since it last accepted one. Needs a platform key.",
  }),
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
  service_state: z.enum(["ok", "unknown", "incident"]).meta({
    description:
      "`incident`: the service has a fault or is not `delivering`, or the outages are `widespread`. " +
      "Single receivers that are down do not count. `unknown`: the key may not see a fault.",
  }),
  delivering: z.boolean().meta({
    description: "False: the store is held, or this instance runs with `--no-deliveries`.",
  }),
  hold: z.object({
    reason: z.string().meta({ description: "Such as `backup`, `other_database` or `other_environment`." }),
    message: z.string(),
    fix: z.string(),
  }).optional().meta({ description: "Present while the store is held, because it may not be the live one." }),
  incidents: z.array(incidentShown).meta({
    description: "One page. Faults of the service come first, then those of the sender, " +
      "then those of receivers, each with the newest first.",
  }),
  next_cursor: z.string().nullable().meta({ description: "Pass it as `cursor` for further incidents." }),
  totals: z.object({
    incidents: z.object({ service: z.int(), sender: z.int(), receiver: z.int() }).meta({
      description: "By `fault`.",
    }),
    endpoints: z.object({ failing: z.int(), degraded: z.int(), recovering: z.int(), disabled: z.int() }).meta(
      { description: "By `status`." },
    ),
    tenants: z.int().meta({ description: "Tenants with an incident at an endpoint." }),
  }).meta({ description: "Over all pages." }),
  outages: z.object({
    tenants: z.int().meta({ description: "Tenants with a receiver that is down." }),
    recent: z.int().meta({ description: "Tenants with a receiver that went down in the last 15 minutes." }),
    widespread: z.boolean().meta({ description: "So many are `recent` that they probably share a cause." }),
  }),
  backlog: z.object({
    pending: z.int().meta({ description: "Deliveries that wait for their first attempt." }),
    retrying: z.int(),
    failed: z.int().meta({
      description:
        "Deliveries that a disabled endpoint missed, or that ran out of retries or were lost within the last day.",
    }),
  }),
  source_warnings: z.array(z.object({ id: idOf("source"), name: z.string(), message: z.string() })).optional()
    .meta({
      description:
        "The sources whose configured id or type is never found. It needs a platform key, and does not change `state`.",
    }),
  complete: z.boolean().meta({
    description:
      "False: a limit has made `backlog.failed` an estimate or has left out refusing sources, or the key may not see an incident. " +
      "Rejected events need `events:read`, and dead letters and outboxes need `platform:read`.",
  }),
  counted_at: instantShown,
});

export type StatusReport = z.output<typeof statusShown>;
export type ReportedIncident = z.output<typeof incidentShown>;

function showIncident(
  incident: Incident,
  tenants: ReadonlyMap<TenantId | null, Pick<TenantRow, "external_id"> | null>,
  now: number,
  before: IncidentChange | null | undefined,
): ReportedIncident {
  const [status, summary, detail] = explain(incident, now), { source } = incident;
  return {
    fault: incident.fault,
    status,
    // The command prints no detail beside several endpoints.
    summary: incident.lost ? `${summary}: ${detail}` : summary,
    detail: incident.lost ? "" : detail,
    http_status: failureOf(incident)?.http_status ?? null,
    events: affectedEvents(incident),
    events_exact: !isCutOff(incident),
    since: isoOrNull(incident.since),
    change: before && { ...before.change, webhook_id: before.row.id },
    next_retry_at: isoOrNull(nextRetryOf(incident, now)),
    outbox: incident.outbox?.row.name ?? null,
    ...source && {
      source: {
        id: source.id,
        name: source.name,
        provider: source.provider,
        tenant_id: source.tenant_id,
        tenant_external_id: source.tenant_external_id,
        last_refused_at: iso(source.period.last_at),
        recovery: recoveryOf(source, source.period.http_status),
      },
    },
    endpoints: endpointsOf(incident).map((row) => ({
      id: row.id,
      name: nameOf(row),
      tenant_id: row.tenant_id,
      tenant_external_id: tenants.get(row.tenant_id)?.external_id ?? null,
    })),
  };
}

function totalsOf({ surveyed }: Now, incidents: readonly Incident[]): StatusReport["totals"] {
  const totals = {
    incidents: { service: 0, sender: 0, receiver: 0 },
    endpoints: { failing: 0, degraded: 0, recovering: 0, disabled: 0 },
    tenants:
      new Set(incidents.flatMap(({ endpoints }) => endpoints.flatMap(({ row }) => row.tenant_id ?? []))).size,
  };
  for (const { fault } of incidents) totals.incidents[fault]++;
  for (const { status } of surveyed) {
    if (status in totals.endpoints) totals.endpoints[status as keyof typeof totals.endpoints]++;
  }
  return totals;
}

export const statusRoute: Route<IncidentDeps & PageDeps & Uses<"isDelivering" | "hold">> = route({
  method: "GET",
  path: "/v1/status",
  permission: "webhooks:read",
  whileHeld: true,
  scope: { by: "caller" },
  summary: "Read the current incidents and the backlog of all endpoints that the key can access.",
  tag: "webhooks",
  query: { tenant_id: tenantRef.optional(), limit: pageSize(DEFAULT_INCIDENTS), cursor: listQuery.cursor },
  response: statusShown,
  status: 200,
  handler: async (ctx) => {
    const { query, key, services } = ctx;
    if (key.level === "identity") throw scopeDenied("the status needs a tenant-level API key or a wider one");
    const now = await nowOf(services, await namedScope(services, key, query));
    const incidents = incidentsFor(key, now), hold = services.hold();
    const delivering = services.isDelivering && hold === null;
    const tenants = new Map([
      ...await readTenantsOf(services.kv, incidents.flatMap(({ lost }) => lost?.named ?? [])),
      ...now.found.map(({ row, tenant }) => [row.tenant_id, tenant] as const),
    ]);
    const { data, next_cursor } = await page(ctx, {
      list: listSorted(incidents.map((value) => ({ id: positionOf(value), value }))),
    });
    const shown = data as Incident[], totals = totalsOf(now, incidents);
    const changes = await changesBefore(services.kv, key, shown.slice(0, MAX_WITH_CHANGE));
    const complete = now.complete && incidents.length === now.incidents.length;
    const needsAction = !delivering || incidents.some(({ cause }) => cause !== "catching_up");
    const isClear = complete && now.found.length === 0 && now.retrying === 0;
    const source_warnings = (readsSources(key) ? now.warnedSources : [])
      .flatMap(({ id, name, warnings }) => warnings.map((message) => ({ id, name, message })));
    const body: StatusReport = {
      state: needsAction ? "incident" : isClear ? "ok" : "warning",
      service_state: serviceStateOf(now, incidents, delivering),
      delivering,
      ...hold && { hold: { reason: hold.reason, message: describeHold(hold), fix: fixOfHold(hold) } },
      incidents: shown.map((incident, i) => showIncident(incident, tenants, services.now(), changes[i])),
      next_cursor,
      totals,
      outages: now.outages,
      backlog: {
        pending: Math.max(0, now.waiting - now.retrying),
        retrying: now.retrying,
        failed: failedIn(now),
      },
      ...source_warnings.length > 0 && { source_warnings },
      complete,
      counted_at: iso(now.counted.at),
    };
    return { body };
  },
});
