/**
 * Everything the API answers over HTTP, as one list of rows. In comes the configuration. Out goes one row for
 * each method and path. The server (`app.ts`), the OpenAPI document and the isolation tests are made from
 * this list. The console has rows of its own (`console/rows.ts`).
 */
import { loadCode, loadOnce } from "../lib/runtime/loading.ts";
import { alertRecipientRoutes } from "./api/alert_recipients.ts";
import { auditRoutes } from "./api/audit/routes.ts";
import { brandingRoutes } from "./api/branding.ts";
import { configRoutes } from "./api/config/routes.ts";
import { deliveryRoutes } from "./api/deliveries.ts";
import { signInRoutes } from "./api/sign_ins.ts";
import { docsRoutes } from "./docs/routes.ts";
import { doctorRoutes } from "./api/doctor.ts";
import { erasureRoutes } from "./api/events/erasure.ts";
import { eventTypeRoutes } from "./api/event_types/routes.ts";
import { eventRoutes } from "./api/events/routes.ts";
import { exportRoutes } from "./api/export/routes.ts";
import { keyRoutes } from "./api/api_keys.ts";
import { listenRoutes } from "./api/listen.ts";
import type { Document } from "./api/openapi/document.ts";
import { openApiRoutes } from "./api/openapi/routes.ts";
import { mailRoutes } from "./mail/all.ts";
import { orderRoutes } from "./api/order.ts";
import { outboxRoutes } from "./api/outboxes/routes.ts";
import { rejectedEventRoutes } from "./api/events/rejected.ts";
import { relayRoutes } from "./api/outboxes/relay.ts";
import { ownerRoutes } from "./api/owners.ts";
import { packageRoutes } from "./packages/packages.ts";
import { partnerRoutes } from "./api/partners.ts";
import { platformRoutes } from "./api/platform.ts";
import { platformEventRoutes } from "./api/platform_events.ts";
import { portalLinkRoutes } from "./api/portal_links.ts";
import { portalOptionRoutes } from "./api/portal_options.ts";
import { recoveryRoutes } from "./api/recoveries.ts";
import type { RouteConfig } from "./server/services.ts";
import type { Route } from "./server/table.ts";
import { searchRoutes } from "./api/search/routes.ts";
import { tenantRoutes } from "./api/tenants/routes.ts";
import { tenantDeletionRoutes } from "./api/tenants/deletion.ts";
import { importRecordRoutes } from "./api/tenants/import_records.ts";
import { sendingRoutes } from "./api/events/send_events.ts";
import { statusRoute } from "./status/route.ts";
import { traceRoutes } from "./api/events/trace.ts";
import { transformationRoutes } from "./api/transformations.ts";
import { webhookRoutes } from "./api/endpoints/routes.ts";
import { incidentRoute } from "./api/endpoints/incident.ts";
import { usageRoutes } from "./api/tenants/usage.ts";
import { payloadVersionRoutes } from "./api/payload_versions.ts";
import { sourceRoutes } from "./api/sources.ts";

const rows: readonly Route[] = [
  ...tenantRoutes,
  ...tenantDeletionRoutes,
  ...importRecordRoutes,
  ...partnerRoutes,
  ...keyRoutes,
  ...signInRoutes,
  ...webhookRoutes,
  statusRoute,
  incidentRoute,
  ...deliveryRoutes,
  ...recoveryRoutes,
  ...orderRoutes,
  ...transformationRoutes,
  ...sendingRoutes,
  ...searchRoutes,
  ...eventRoutes,
  ...rejectedEventRoutes,
  ...usageRoutes,
  ...listenRoutes,
  ...traceRoutes,
  ...erasureRoutes,
  ...mailRoutes,
  ...eventTypeRoutes,
  ...ownerRoutes,
  ...outboxRoutes,
  ...relayRoutes,
  ...platformEventRoutes,
  ...auditRoutes,
  ...portalLinkRoutes,
  ...alertRecipientRoutes,
  ...brandingRoutes,
  ...payloadVersionRoutes,
  ...sourceRoutes,
  ...portalOptionRoutes,
  ...configRoutes,
];

/** The rows of `/api/v1`, if it is on. They accept events, so they are loaded at the start, and no event waits for code. */
export const dialectRoutes = async ({ svixApi }: Pick<RouteConfig, "svixApi">): Promise<readonly Route[]> =>
  svixApi ? (await import("./svix/all.ts")).svixRoutes : [];

/** The configuration decides whether `/metrics` needs a key. @param dialects the result of `dialectRoutes` */
export function allRoutes(config: RouteConfig, dialects: readonly Route[] = []): Route[] {
  const document: Document = loadOnce(async ({ timers }) => {
    const { makeDocument } = await loadCode("code/openapi", import("./api/openapi/document.ts"));
    const described = all.filter((row) => !row.dialect);
    return await makeDocument(described, config.version, config.publicUrl?.href ?? "/", timers);
  });
  const all: Route[] = [
    ...rows,
    ...exportRoutes(rows),
    ...dialects,
    ...docsRoutes(document, config.publicUrl?.basePath ?? ""),
    ...packageRoutes(config.version),
    ...doctorRoutes(config),
    ...platformRoutes(config),
    ...openApiRoutes(document),
  ];
  return all;
}
