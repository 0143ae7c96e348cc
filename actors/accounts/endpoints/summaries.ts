/** Endpoints as pages show them: with their tenant's policy, their health, and a masked URL. */
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { type UrlProblem, urlProblemOf } from "../../../lib/destinations/chat/url_problem.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import {
  endpointKeys,
  type EndpointRow,
  type HealthRow,
  withUrlAs,
} from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { attemptsIn } from "../../delivery/attempts/attempt_store.ts";
import { type EffectiveEndpoint, withPolicy } from "../../delivery/model/endpoint_policy.ts";
import type { StatusFacts } from "../../delivery/endpoints/status.ts";
import { type SelectedEndpoint, withStatusFacts, withTenantAndHealth } from "./status_facts.ts";
import type { IncidentRow } from "../../../lib/store/rows/incidents.ts";
import { readIncidents } from "../../delivery/degradation/read.ts";

export interface EndpointSummary extends StatusFacts {
  /** A chat's URL is masked, for every visitor. */
  row: EffectiveEndpoint;
  /** Its incident, while some types or a share of its requests fail. */
  degraded: IncidentRow | null;
  /** Nothing was ever delivered, and its transformation has skipped the latest event. */
  onlySkips: boolean;
  urlProblem?: UrlProblem | null;
}

/** Pages get this in place of the stored row, so none of them can show a chat's URL. */
function masked(row: EffectiveEndpoint): EffectiveEndpoint {
  const url = maskedUrl(row);
  return url === row.url ? row : withUrlAs(row, url);
}

async function onlySkips(kv: Kv, row: EndpointRow, health: HealthRow | null): Promise<boolean> {
  if (row.transformation === undefined || health?.last_success_at) return false;
  for await (const value of attemptsIn(kv, row.id, { reverse: true })) return value.status === "skipped";
  return false;
}

/** Those of `ids` that exist. The caller has checked that they are in reach. */
export async function readEndpoints(kv: Kv, ids: EndpointId[]): Promise<EndpointSummary[]> {
  const rows = (await readEndpointRows(kv, ids)).filter((row) => row !== null);
  return await summarize(kv, await withTenantAndHealth(kv, rows));
}

export const readHealth = async (kv: Kv, id: EndpointId): Promise<HealthRow | null> =>
  (await kv.get(endpointKeys.health(id))).value;

export async function summarize(kv: Kv, endpoints: readonly SelectedEndpoint[]): Promise<EndpointSummary[]> {
  const [incidents, found] = await Promise.all([
    readIncidents(kv, endpoints.map(({ row }) => row)),
    withStatusFacts(kv, endpoints),
  ]);
  return await Promise.all(found.map(async ({ row, tenant, ...facts }) => ({
    ...facts,
    row: masked(withPolicy(row, tenant?.policy)),
    degraded: incidents.get(row.id) ?? null,
    onlySkips: await onlySkips(kv, row, facts.health),
    urlProblem: urlProblemOf(row),
  })));
}

/** The scope's own endpoints, newest first. */
export async function readEndpointsOf(kv: Kv, scope: Scope): Promise<EndpointSummary[]> {
  const index = kv.list({ prefix: endpointKeys.endpointsOfScope(scope) }, {
    reverse: true,
    limit: MAX_ENDPOINTS_PER_TENANT,
  });
  return await readEndpoints(kv, await Array.fromAsync(index, ({ key }) => key.at(-1) as EndpointId));
}

export const readEndpointRows = (kv: Kv, ids: readonly EndpointId[]): Promise<(EndpointRow | null)[]> =>
  getValues(kv, ids.map(endpointKeys.endpoint));
