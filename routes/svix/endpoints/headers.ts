/** The rows that read and set an endpoint's own headers. Names match in any case, and are shown as they were given. */
import * as z from "zod";
import {
  hasReadableSecrets,
  type HeadersRead,
  readHeaders,
} from "../../../actors/accounts/endpoints/credentials/read_back.ts";
import { holds } from "../../../actors/accounts/model/reach.ts";
import { maskedHeaders, spelledName } from "../../../lib/http/endpoint_headers.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { changeEndpoint } from "../../api/endpoints/change.ts";
import type { Route } from "../../server/table.ts";
import { svixRoute } from "../dialect/route.ts";
import { endpointOf, ONE_ENDPOINT } from "./find.ts";
import { headers, headersPatch } from "./input.ts";
import { passingOn, replacedPassword, type WriteContext } from "./write.ts";

const path = "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/headers";

/** For a read-only key, and without the tenant's policy, every header is sensitive. */
async function shownHeaders({ services, key, tenant }: WriteContext, row: EndpointRow): Promise<HeadersRead> {
  const read = holds(key, "webhooks:manage") && hasReadableSecrets(tenant)
    ? await readHeaders(services, row.id, key)
    : { headers: {}, sensitive: Object.keys(maskedHeaders(row)) };
  return {
    headers: Object.fromEntries(
      Object.entries<string>(read.headers).map(([name, value]) => [spelledName(row, name), value]),
    ),
    // Credentials are shown nowhere else here, and a copy of the endpoint would lose them unnoticed.
    sensitive: [
      ...read.sensitive.map((name) => spelledName(row, name)),
      ...row.auth ? ["Authorization"] : [],
    ],
  };
}

export const headerRoutes: Route<WriteContext["services"]>[] = [
  svixRoute({
    ...ONE_ENDPOINT,
    method: "GET",
    path,
    permission: "webhooks:read",
    summary:
      "Read an endpoint's headers. Values need webhooks:manage and the tenant's policy, and are audited.",
    response: z.object({ headers: z.record(z.string(), z.string()), sensitive: z.array(z.string()) }),
    status: 200,
    handler: async (ctx) => ({ body: await shownHeaders(ctx, await endpointOf(ctx)) }),
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "PUT",
    path,
    permission: "webhooks:manage",
    summary: "Replace all headers of an endpoint.",
    body: z.object({ headers }),
    status: 204,
    handler: async (ctx) => {
      const old = await endpointOf(ctx), { headers } = ctx.body;
      await changeEndpoint(passingOn(ctx), old, {
        headers,
        replaces: true,
        ...replacedPassword(headers, old),
      });
      return {};
    },
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "PATCH",
    path,
    permission: "webhooks:manage",
    summary: "Set or remove some headers of an endpoint.",
    body: headersPatch,
    status: 204,
    handler: async (ctx) => {
      const removed = Object.fromEntries((ctx.body.deleteHeaders ?? []).map((name) => [name, null]));
      const old = await endpointOf(ctx);
      await changeEndpoint(passingOn(ctx), old, {
        headers: { ...removed, ...ctx.body.headers },
        ...replacedPassword(ctx.body.headers, old),
      });
      return {};
    },
  }),
];
