/** Exports of lists as CSV or JSON Lines. Each takes the filters of its list. */
import * as z from "zod";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { iso } from "../../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { namedScope } from "../api_keys.ts";
import { deliveryFilters } from "../endpoints/list_deliveries.ts";
import type { SearchDeps } from "../search/search_page.ts";
import { EXPORT_FORMATS, type Row } from "./formats.ts";
import { MAX_EXPORT_ROWS } from "./limits.ts";
import {
  AUDIT_COLUMNS,
  deliveriesOf,
  DELIVERY_COLUMNS,
  EVENT_COLUMNS,
  failedAttemptsIn,
  pagesOf,
  PAYLOAD_COLUMN,
  withAuditNames,
  withPayloads,
} from "./sources.ts";
import { exportReply } from "./stream.ts";

const exportQuery = {
  format: z.enum(EXPORT_FORMATS).default("csv").meta({
    description: "`csv` is for spreadsheets: formulas are neutralised. `jsonl` keeps every value exact.",
  }),
  max_rows: z.string().optional()
    .refine(
      (text) => text === undefined || /^[1-9]\d{0,6}$/.test(text) && Number(text) <= MAX_EXPORT_ROWS,
      `must be a whole number from 1 to ${MAX_EXPORT_ROWS}`,
    )
    .transform((text) => text === undefined ? MAX_EXPORT_ROWS : Number(text))
    .meta({
      type: "integer",
      minimum: 1,
      maximum: MAX_EXPORT_ROWS,
      description:
        `The most rows to export. If there are more, the file's last line says so. Default: ${MAX_EXPORT_ROWS}.`,
    }),
};
const DOWNLOAD = { produces: ["text/csv", "application/x-ndjson"], status: 200 } as const;

/** Rows of the same millisecond may be missing, so the next export includes it. */
const olderThan = (field: string, parameter: string) => (last: Row | undefined): string =>
  last === undefined
    ? "Choose a shorter time range."
    : `Export the older rows with the range ending at ${iso(Date.parse(last[field]) + 1)} (${parameter}).`;

type Needs = SearchDeps & Uses<"tenantNames" | "timers" | "log">;

/** @param lists the routes whose rows are exported */
export function exportRoutes(lists: readonly Route[]): Route<Needs>[] {
  function listAt(path: string) {
    const list = lists.find((row) => row.method === "GET" && row.path === path)!;
    const { limit: _limit, cursor: _cursor, ...filters } = list.query;
    const pages = (ctx: { query: object }) =>
      pagesOf(async (paging) => {
        const { body } = await list.handler({ ...ctx, query: { ...ctx.query, ...paging } });
        return body as { data: unknown[]; next_cursor: string | null };
      });
    return { filters, pages };
  }
  const events = listAt("/v1/events"), audit = listAt("/v1/audit-events");
  const { status: _status, ...attemptFilters } = deliveryFilters;
  return [
    route({
      method: "GET",
      path: "/v1/export/events",
      permission: "events:read",
      feature: "export",
      scope: { by: "caller" },
      tag: "events",
      summary: "Export events or search results as CSV or JSON Lines, newest first.",
      query: {
        ...events.filters,
        ...exportQuery,
        payload: z.enum(["true", "false"]).optional().meta({
          description:
            "`true` adds each event's envelope as `payload`, and except in CSV its `headers` and `versions`.",
        }),
      },
      ...DOWNLOAD,
      handler: (ctx) => {
        const hasPayload = ctx.query.payload === "true", pages = events.pages(ctx);
        return exportReply(ctx, {
          name: "events",
          columns: hasPayload ? [...EVENT_COLUMNS, PAYLOAD_COLUMN] : EVENT_COLUMNS,
          pages: hasPayload ? withPayloads(ctx, pages) : pages,
          rest: olderThan("occurred_at", "until"),
        });
      },
    }),
    route({
      method: "GET",
      path: "/v1/webhooks/{webhook_id}/deliveries/export",
      permission: "webhooks:read",
      feature: "export",
      scope: { by: "endpoint", param: "webhook_id", identityKeys: true },
      summary: "Export an endpoint's attempts as CSV or JSON Lines, newest first.",
      params: { webhook_id: idOf("endpoint") },
      query: { ...deliveryFilters, ...exportQuery },
      ...DOWNLOAD,
      handler: (ctx) =>
        exportReply(ctx, {
          name: "deliveries",
          columns: DELIVERY_COLUMNS,
          pages: deliveriesOf(ctx, ctx.endpoint),
          rest: olderThan("created_at", "before"),
        }),
    }),
    route({
      method: "GET",
      path: "/v1/export/failed-attempts",
      permission: "webhooks:read",
      feature: "export",
      scope: { by: "caller" },
      tag: "webhooks",
      summary: "Export the failed attempts of all endpoints as CSV or JSON Lines, grouped by endpoint.",
      query: {
        tenant_id: tenantRef.optional(),
        partner_id: idOf("partner").optional(),
        ...attemptFilters,
        ...exportQuery,
      },
      ...DOWNLOAD,
      handler: async (ctx) => {
        const { scope } = await namedScope(ctx.services, ctx.key, ctx.query);
        return await exportReply(ctx, {
          name: "failed-attempts",
          columns: DELIVERY_COLUMNS,
          pages: failedAttemptsIn({ ...ctx, query: { ...ctx.query, status: undefined } }, scope),
          rest: () => "Export one tenant, one endpoint or a shorter time range.",
        });
      },
    }),
    route({
      method: "GET",
      path: "/v1/export/audit-events",
      permission: "audit:read",
      scope: { by: "caller" },
      tag: "audit-events",
      summary: "Export the audit log as CSV or JSON Lines, newest first.",
      query: { ...audit.filters, ...exportQuery },
      ...DOWNLOAD,
      handler: (ctx) =>
        exportReply(ctx, {
          name: "audit",
          columns: AUDIT_COLUMNS,
          pages: withAuditNames(ctx, audit.pages(ctx)),
          rest: olderThan("at", "until"),
        }),
    }),
  ];
}
