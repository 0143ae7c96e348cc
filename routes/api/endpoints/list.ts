/** A page of endpoints: those of one scope, or of all tenants that the key can access. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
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

export const endpointsQuery = {
  ...listQuery,
  external_id: endpointName.optional().meta({
    description: "Only the endpoint with this `external_id`, `svix_id` or id.",
  }),
  failing: z.enum(["true", "false"]).optional().meta({
    description:
      "Only endpoints whose last attempt or transformation failed, that are degraded, or that the service " +
      "disabled. A page may then be short or empty and still have a `next_cursor`.",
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
  services: ShowDeps;
  key: KeyRow;
  query: z.output<z.ZodObject<typeof allEndpointsQuery>>;
};

export async function endpointsPage(ctx: ListContext, scope: Scope): ReturnType<typeof page> {
  const { services, query, key } = ctx;
  const includesTenants = query.include_tenants === "true", onlyFailing = query.failing === "true";
  if (query.external_id === undefined) {
    return await page(ctx, {
      list: listEndpoints(services.kv, { scope, includesTenants, onlyFailing }),
      show: (batch) => showBatch(ctx, batch.map(({ value }) => value)),
    });
  }
  if (includesTenants || onlyFailing) {
    throw invalidRequest([{
      path: "external_id",
      message: "cannot be combined with include_tenants or failing",
    }]);
  }
  const row = await findEndpoint(services.kv, scope, query.external_id);
  return { data: row === null ? [] : [await shown(services, row, key)], next_cursor: null };
}

async function showBatch(
  { services, key, query }: ListContext,
  batch: (SelectedEndpoint | null)[],
): Promise<unknown[]> {
  const rows = batch.flatMap((one) => one?.row ?? []);
  if (rows.length === 0) return batch;
  const [backlog, incidents] = await Promise.all([
    services.backlog.read(rows.map(({ id }) => id)),
    readIncidents(services.kv, rows),
  ]);
  const facts = await withStatusFacts(services.kv, batch.filter((one) => one !== null), backlog);
  return await Promise.all(batch.map(async (one) => {
    if (one === null) return null;
    const { row, tenant } = one, view = { ...facts[rows.indexOf(row)]!, services, key, backlog, incidents };
    return {
      ...showEndpoint(await withWholeUrl(services, row), view),
      ...query.include_tenants === "true" && { tenant_external_id: tenant?.external_id ?? null },
    };
  }));
}
