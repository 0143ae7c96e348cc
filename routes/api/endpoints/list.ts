/** A page of endpoints: those of one scope, or of all tenants that the key can access. */
import * as z from "zod";
import { listEndpoints } from "../../../actors/accounts/endpoints/list.ts";
import { type SelectedEndpoint, withStatusFacts } from "../../../actors/accounts/endpoints/status_facts.ts";
import { endpointName, findEndpoint } from "../../../actors/accounts/endpoints/names.ts";
import { readIncidents } from "../../../actors/delivery/degradation/read.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { page, type PageContext } from "../../server/cursor.ts";
import { listQuery } from "../../server/schemas.ts";
import { endpointShown, type ShowDeps, showEndpoint, shown } from "./shown.ts";
import {
  ENDPOINT_REASONS,
  type EndpointStatus,
  endpointStatus,
} from "../../../actors/delivery/endpoints/status.ts";
import type { Backlog } from "../../../actors/delivery/stats/backlog.ts";
import type { IncidentDeps } from "../../../actors/incidents/deps.ts";
import { endpointsOf, type Incident, nowOf } from "../../../actors/incidents/incidents.ts";
import { hasFailures, INDEXED_STATUSES, listSurveyed } from "../../../actors/incidents/index/listing.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { rankAt, versionName, versionNamed, versionOfRank } from "../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";

export const endpointsQuery = {
  ...listQuery,
  external_id: endpointName.optional().meta({
    description: "Only the endpoint with this `external_id`, `svix_id` or id.",
  }),
  failing: z.enum(["true", "false"]).optional().meta({
    description:
      "Only endpoints whose last attempt or transformation failed, that are degraded, or that the service " +
      "disabled. The newest incident comes first.",
  }),
  incident: z.enum(["true", "false"]).optional().meta({
    description:
      "Only the endpoints of the incidents that `GET /v1/status` lists. The newest incident comes first.",
  }),
  status: z.enum([...new Set(Object.values(ENDPOINT_REASONS))]).exclude(["deleted"]).optional().meta({
    description:
      "Only endpoints with this `status`. With `new`, `healthy` or `paused`, a page may be short or " +
      "empty and still have a `next_cursor`. With the others, the newest incident comes first.",
  }),
  payload_version: versionName.optional().meta({
    description:
      "Only endpoints on this version. A page may then be short or empty and still have a `next_cursor`.",
  }),
};

export const allEndpointsQuery = {
  ...endpointsQuery,
  include_tenants: z.enum(["true", "false"]).optional().meta({
    description: "Also list the endpoints of every tenant and partner that the key can access. " +
      "A page may then be short or empty and still have a `next_cursor`.",
  }),
};

export const endpointListed = endpointShown.extend({
  tenant_external_id: z.string().nullable().optional().meta({
    description: "Your own id of its tenant. Present in a list with `include_tenants`.",
  }),
});

type ListContext = PageContext & {
  services: ShowDeps & IncidentDeps;
  key: KeyRow;
  query: z.output<z.ZodObject<typeof allEndpointsQuery>>;
};

export async function endpointsPage(ctx: ListContext, scope: Scope): ReturnType<typeof page> {
  const { services, query, key } = ctx;
  const includesTenants = query.include_tenants === "true", onlyFailing = query.failing === "true";
  const onlyIncidents = query.incident === "true";
  if (query.payload_version) versionNamed(await readVersions(services.kv), query.payload_version);
  if (query.external_id === undefined) {
    if (onlyFailing || onlyIncidents || INDEXED_STATUSES.includes(query.status!)) {
      return await troubledPage(ctx, scope);
    }
    return await page(ctx, {
      list: listEndpoints(services.kv, { scope, includesTenants }),
      show: (batch) => showBatch(ctx, batch.map(({ value }) => value)),
    });
  }
  if (
    includesTenants || onlyFailing || onlyIncidents || query.status !== undefined || query.payload_version
  ) {
    throw invalidRequest([{
      path: "external_id",
      message: `cannot be combined with ${
        query.status
          ? "status"
          : onlyIncidents
          ? "incident"
          : query.payload_version
          ? "payload_version"
          : "include_tenants or failing"
      }`,
    }]);
  }
  const row = await findEndpoint(services.kv, scope, query.external_id);
  return { data: row === null ? [] : [await shown(services, row, key)], next_cursor: null };
}

const matches = (
  { query }: ListContext,
  facts: Parameters<typeof hasFailures>[0],
  status: EndpointStatus,
): boolean => (query.status ?? status) === status && (query.failing !== "true" || hasFailures(facts));

/** A page from the index. Later pages share the first one's survey while that is recent. */
async function troubledPage(ctx: ListContext, scope: Scope): ReturnType<typeof page> {
  const { services, query } = ctx;
  const { surveyed, counted, incidents } = await nowOf(services, { scope }, query.cursor === undefined);
  const troubled = query.incident === "true"
    ? withIncidents(incidents)
    : surveyed.filter(({ row, health, for_code, status }) =>
      matches(ctx, { row, health, codeFails: for_code !== undefined }, status)
    );
  const chosen = troubled.filter(({ row }) =>
    query.include_tenants === "true" || scopeOfEndpoint(row).level === scope.level
  );
  return await page(ctx, {
    list: listSurveyed(services.kv, scope, chosen),
    show: (batch) => showBatch(ctx, batch.map(({ value }) => value), counted),
  });
}

/** Each endpoint of these incidents once, the newest first. */
function withIncidents(incidents: readonly Incident[]): { row: EndpointRow; since: number }[] {
  const all = incidents.flatMap((one) => endpointsOf(one).map((row) => ({ row, since: one.since ?? 0 })));
  return [...new Map(all.map((one) => [one.row.id, one])).values()]
    .sort((a, b) => b.since - a.since || (a.row.id < b.row.id ? 1 : -1));
}

async function showBatch(
  ctx: ListContext,
  batch: (SelectedEndpoint | null)[],
  counted?: Backlog,
): Promise<unknown[]> {
  const { services, key, query } = ctx;
  const versions = await readVersions(services.kv);
  if (query.payload_version) {
    batch = batch.map((one) =>
      one && versionOfRank(versions, rankAt(one.row))?.name === query.payload_version ? one : null
    );
  }
  if (query.status === undefined) {
    counted ??= await services.backlog.read(batch.flatMap((one) => one?.row.id ?? []));
  }
  const found = (await withStatusFacts(services.kv, batch.filter((one) => one !== null), counted))
    .filter((one) => matches(ctx, one, endpointStatus(one, services.now()).status));
  const rows = found.map(({ row }) => row);
  if (rows.length === 0) return batch.map(() => null);
  const [backlog, incidents] = await Promise.all([
    counted ?? services.backlog.read(rows.map(({ id }) => id)),
    readIncidents(services.kv, rows),
  ]);
  return await Promise.all(batch.map(async (one) => {
    const facts = found.find(({ row }) => row === one?.row);
    if (facts === undefined) return null;
    return {
      ...await showEndpoint({ ...facts, services, key, backlog, incidents, versions }),
      ...query.include_tenants === "true" && { tenant_external_id: facts.tenant?.external_id ?? null },
    };
  }));
}
