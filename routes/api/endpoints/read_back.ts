/** The rows that read an endpoint's secret and header values, for tenants whose policy has `readable_secrets`. */
import * as z from "zod";
import {
  hasReadableSecrets,
  readHeaders,
  readSecret,
} from "../../../actors/accounts/endpoints/credentials/read_back.ts";
import type { EndpointDeps } from "../../../actors/accounts/endpoints/endpoints.ts";
import { tenantOf } from "../../../actors/accounts/tenants/tenancy.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { idOf, type Route, route } from "../../server/table.ts";

/** For a response with a new secret. Ask before the change, so that a failed read cannot lose the secret. */
export const secretReadable = async (kv: Kv, tenant: TenantId | null): Promise<{ secret_readable?: true }> =>
  hasReadableSecrets(await tenantOf(kv, tenant)) ? { secret_readable: true } : {};

export const readBackRoutes: Route<EndpointDeps>[] = [
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/secret",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Read the signing secret, if the tenant's policy has readable_secrets. Each read is audited.",
    params: { webhook_id: idOf("endpoint") },
    response: z.object({ secret: z.string().meta({ description: "`whsec_` and its bytes in base64." }) }),
    status: 200,
    handler: async ({ endpoint, key, services }) => ({
      body: { secret: await readSecret(services, endpoint.id, key) },
    }),
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}/headers",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Read the header values, if the tenant's policy has readable_secrets. Each read is audited.",
    params: { webhook_id: idOf("endpoint") },
    response: z.object({
      headers: z.record(z.string(), z.string()),
      sensitive: z.array(z.string()).meta({
        description: "Headers such as `authorization` and `x-api-key`, whose values are never returned.",
      }),
    }),
    status: 200,
    handler: async ({ endpoint, key, services }) => ({ body: await readHeaders(services, endpoint.id, key) }),
  }),
];
