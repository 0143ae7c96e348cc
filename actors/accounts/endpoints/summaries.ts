/** Endpoints as pages show them: with their tenant's policy, their health, and a masked URL. */
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import { type UrlProblem, urlProblemOf } from "../../../lib/destinations/chat/url_problem.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_TENANT } from "../../../lib/limits.ts";
import { getAll, getValues, type Kv } from "../../../lib/store/kv.ts";
import {
  endpointKeys,
  type EndpointRow,
  type HealthRow,
  withUrlAs,
} from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { newestAttempts } from "../../delivery/attempts/attempt_store.ts";
import type { EffectiveEndpoint } from "../../delivery/model/endpoint_policy.ts";
import { eventsWaiting } from "../../delivery/transform/waiting_for_code.ts";
import { withPolicies } from "../tenants/scope_policy.ts";
import { catchUpKeys, type CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { type IncidentRow, SILENCE_MS } from "../../../lib/store/rows/incidents.ts";
import { readIncidents } from "../../delivery/degradation/read.ts";

export interface EndpointSummary {
  /** A chat's URL is masked, for every visitor. */
  row: EffectiveEndpoint;
  health: HealthRow | null;
  /** Its incident, while some types or a share of its requests fail. */
  degraded: IncidentRow | null;
  /** Read only for an endpoint that has succeeded after a recent failure. */
  catchUp: CatchUpRow | null;
  /** Events wait because its transformation has failed on them. That costs no attempt, so `health` does not show it. */
  codeFails: boolean;
  /** Nothing was ever delivered, and its transformation has skipped the latest event. */
  onlySkips: boolean;
  urlProblem?: UrlProblem | null;
}

/** Pages get this in place of the stored row, so none of them can show a chat's URL. */
function masked(row: EffectiveEndpoint): EffectiveEndpoint {
  const url = maskedUrl(row);
  return url === row.url ? row : withUrlAs(row, url);
}

const codeFails = async (kv: Kv, row: EndpointRow): Promise<boolean> =>
  (await eventsWaiting(kv, row)).length > 0;

async function onlySkips(kv: Kv, row: EndpointRow, health: HealthRow | null): Promise<boolean> {
  if (row.transformation === undefined || health?.last_success_at) return false;
  for await (const { value } of newestAttempts(kv, row.id)) return value.status === "skipped";
  return false;
}

/** Those of `ids` that exist. The caller has checked that they are in reach. */
export async function readEndpoints(kv: Kv, ids: EndpointId[]): Promise<EndpointSummary[]> {
  const [rows, health] = await Promise.all([
    getAll(kv, ids.map(endpointKeys.endpoint)),
    getAll(kv, ids.map(endpointKeys.health)),
  ]);
  const healthOf = new Map(ids.map((id, i) => [id, health[i]!.value]));
  const found = await withPolicies(kv, rows.flatMap(({ value }) => value ?? []));
  return await summarizeAll(kv, found, found.map(({ id }) => healthOf.get(id) ?? null));
}

export const readHealth = async (kv: Kv, id: EndpointId): Promise<HealthRow | null> =>
  (await kv.get(endpointKeys.health(id))).value;

export async function summarize(
  kv: Kv,
  row: EffectiveEndpoint,
  health: HealthRow | null,
): Promise<EndpointSummary> {
  return (await summarizeAll(kv, [row], [health]))[0]!;
}

function mayCatchUp(health: HealthRow | null): boolean {
  const sinceFailure = (health?.last_success_at ?? 0) - (health?.last_failure_at ?? Infinity);
  return sinceFailure >= 0 && sinceFailure < SILENCE_MS;
}

async function summarizeAll(
  kv: Kv,
  rows: EffectiveEndpoint[],
  healths: (HealthRow | null)[],
): Promise<EndpointSummary[]> {
  const recovered = rows.filter((_, i) => mayCatchUp(healths[i]!));
  const [incidents, runs] = await Promise.all([
    readIncidents(kv, rows),
    getValues(kv, recovered.map(({ id }) => catchUpKeys.run(id))),
  ]);
  const catchUps = new Map(recovered.map(({ id }, i) => [id, runs[i]]));
  return await Promise.all(rows.map(async (row, i) => {
    const health = healths[i] ?? null;
    const [fails, skips] = await Promise.all([codeFails(kv, row), onlySkips(kv, row, health)]);
    return {
      row: masked(row),
      health,
      degraded: incidents.get(row.id) ?? null,
      catchUp: catchUps.get(row.id) ?? null,
      codeFails: fails,
      onlySkips: skips,
      urlProblem: urlProblemOf(row),
    };
  }));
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
