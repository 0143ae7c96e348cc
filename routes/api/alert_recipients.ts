/** The recipients of e-mail alerts: the same four operations for an endpoint and for a tenant. */
import * as z from "zod";
import { live } from "../../actors/accounts/endpoints/endpoints.ts";
import type { AlertTarget } from "../../actors/alerts/lists.ts";
import {
  addRecipients,
  listRecipients,
  MAX_ALERT_RECIPIENTS,
  type RecipientDeps,
  removeRecipient,
  resendConfirmation,
} from "../../actors/alerts/recipients.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { alertRecipient } from "../../lib/store/rows/alerts.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import { scopeName, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { instantShown, iso, isoOrNull } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";

const MAX_ADDRESS_LIST_CHARS = 4_000;

const recipientList = z.object({
  data: z.array(z.object({
    id: idOf("alertRecipient"),
    address: z.string().meta({ description: "In lower case, with the domain in ASCII." }),
    status: alertRecipient.shape.status.meta({ description: "Only a `confirmed` address gets alerts." }),
    failed_at: instantShown.nullable().meta({
      description: "When the last e-mail to it was given up. Null: it was accepted, or there was none.",
    }),
    created_at: instantShown,
  })),
  email_enabled: z.boolean().meta({ description: "False: `PM_SMTP_URL` is not set, so nothing is sent." }),
});
export type RecipientList = z.infer<typeof recipientList>;

const newRecipients = z.strictObject({
  addresses: z.array(z.string().max(MAX_ADDRESS_LIST_CHARS)).min(1).max(MAX_ALERT_RECIPIENTS).meta({
    description: "Each is an address, `Name <address>`, or a pasted list of them.",
    examples: [["ops@example.com"]],
  }),
});

type Needs = Omit<RecipientDeps, "hashKey" | "enabled"> & Uses<"config" | "alerts">;

export const alertDepsOf = (services: Needs): RecipientDeps => ({
  ...services,
  hashKey: services.config.hashKey,
  enabled: services.alerts !== null,
});

/** @throws ApiError 404 for a deleted endpoint */
function targetOf(found: { endpoint: EndpointRow } | { tenant: TenantRow }): AlertTarget {
  if (!("endpoint" in found)) return { scope: found.tenant.id, subject: found.tenant.id };
  return { scope: scopeName(scopeOfEndpoint(live(found.endpoint))), subject: found.endpoint.id };
}

async function shown(services: Needs, target: AlertTarget): Promise<{ body: RecipientList }> {
  const data = (await listRecipients(services, target)).map(({ id, address, status, ...times }) => ({
    id,
    address,
    status,
    failed_at: isoOrNull(times.failed_at),
    created_at: iso(times.created_at),
  }));
  return { body: { data, email_enabled: services.alerts !== null } };
}

const OWNERS = [
  {
    base: "/v1/webhooks/{webhook_id}",
    scope: { by: "endpoint", param: "webhook_id" },
    params: { webhook_id: idOf("endpoint") },
    about: "this endpoint",
  },
  {
    base: "/v1/tenants/{tenant_id}",
    scope: { by: "tenant", param: "tenant_id" },
    params: { tenant_id: tenantRef },
    about: "all endpoints of this tenant",
  },
] as const;

export const alertRecipientRoutes: Route<Needs>[] = OWNERS.flatMap(({ base, scope, params, about }) => {
  const list = { path: `${base}/alert-recipients`, scope, params, tag: "email-alerts" };
  const one = {
    ...list,
    path: `${list.path}/{recipient_id}`,
    params: { ...params, recipient_id: idOf("alertRecipient") },
  };
  return [
    route({
      ...list,
      method: "GET",
      permission: "webhooks:read",
      summary: `List the addresses that get e-mail alerts about ${about}.`,
      response: recipientList,
      status: 200,
      handler: (c) => shown(c.services, targetOf(c)),
    }),
    route({
      ...list,
      method: "POST",
      permission: "webhooks:manage",
      feature: "email_alerts",
      summary:
        `Add addresses for e-mail alerts about ${about}. Each must confirm by e-mail first. Deleting an endpoint or a tenant deletes its recipients.`,
      body: newRecipients,
      response: recipientList,
      status: 200,
      handler: async (c) => {
        await addRecipients(alertDepsOf(c.services), targetOf(c), c.body.addresses, c.key);
        return await shown(c.services, targetOf(c));
      },
    }),
    route({
      ...one,
      path: `${one.path}/resend`,
      method: "POST",
      permission: "webhooks:manage",
      feature: "email_alerts",
      summary: `Send another confirmation e-mail to a recipient of alerts about ${about}.`,
      response: recipientList,
      status: 200,
      handler: async (c) => {
        await resendConfirmation(alertDepsOf(c.services), targetOf(c), c.params.recipient_id, c.key);
        return await shown(c.services, targetOf(c));
      },
    }),
    route({
      ...one,
      method: "DELETE",
      permission: "webhooks:manage",
      feature: "email_alerts",
      summary: `Remove a recipient of e-mail alerts about ${about}.`,
      status: 204,
      handler: async (c) => {
        await removeRecipient(alertDepsOf(c.services), targetOf(c), c.params.recipient_id, c.key);
        return {};
      },
    }),
  ];
});
