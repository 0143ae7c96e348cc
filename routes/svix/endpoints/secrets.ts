/** The rows that read and rotate an endpoint's signing secret. */
import * as z from "zod";
import { readSecret } from "../../../actors/accounts/endpoints/credentials/read_back.ts";
import { rotateSecret } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import type { EndpointDeps } from "../../../actors/accounts/endpoints/endpoints.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { HOUR_MS, MAX_OVERLAP_HOURS, SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Route } from "../../server/table.ts";
import { svixRoute } from "../dialect/route.ts";
import { readsRotatedSecret, sdkOf } from "../dialect/sdks.ts";
import { endpointOf, ONE_ENDPOINT } from "./find.ts";
import { secret } from "./input.ts";
import type { WriteContext } from "./write.ts";

const HOUR_S = HOUR_MS / SECOND_MS;

const rotation = z.object({
  key: secret.nullish(),
  gracePeriodSeconds: z.int().min(0).max(MAX_OVERLAP_HOURS * HOUR_S).nullish(),
});

const secretOut = z.object({ key: z.string() });

export function rotate(
  ctx: Pick<WriteContext, "key"> & { services: EndpointDeps },
  { id }: EndpointRow,
  { key, gracePeriodSeconds }: z.output<typeof rotation>,
): Promise<{ row: EndpointRow; secret: string }> {
  const hours = (gracePeriodSeconds ?? DEFAULT_OVERLAP_HOURS * HOUR_S) / HOUR_S;
  return rotateSecret(ctx.services, id, hours, ctx.key, key ?? undefined);
}

export const secretRoutes: Route<EndpointDeps>[] = [
  svixRoute({
    ...ONE_ENDPOINT,
    method: "GET",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/secret",
    permission: "webhooks:manage",
    summary: "Read an endpoint's signing secret, if the tenant's policy allows it. The read is audited.",
    response: secretOut,
    status: 200,
    handler: async (ctx) => ({
      body: { key: await readSecret(ctx.services, (await endpointOf(ctx)).id, ctx.key) },
    }),
  }),
  svixRoute({
    ...ONE_ENDPOINT,
    method: "POST",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/secret/rotate",
    permission: "webhooks:manage",
    summary: "Replace the signing secret. The previous one also signs during the grace period.",
    body: rotation,
    status: 204,
    otherSuccesses: { 200: { description: "For an SDK from 2.7 on: the new secret.", response: secretOut } },
    handler: async (ctx) => {
      const { secret: key } = await rotate(ctx, await endpointOf(ctx), ctx.body);
      return readsRotatedSecret(sdkOf(ctx.headers)) ? { status: 200, body: { key } } : {};
    },
  }),
];
