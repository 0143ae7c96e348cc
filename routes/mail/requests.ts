/** Routes of erasure requests and exports. */
import * as z from "zod";
import { requireBuiltIn } from "../../actors/event_types/built_in_names.ts";
import type { RequestDeps } from "../../actors/mail/erasure/store.ts";
import { invariant, notFound } from "../../lib/errors.ts";
import type { EventKey } from "../../lib/ids.ts";
import { JsonText } from "../../lib/json/json.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { listScanned } from "../../lib/store/listing.ts";
import type { EventIndexRow } from "../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import { erasureReceipt, erasureScope } from "../../actors/mail/erasure/types.ts";
import type { ErasureRow, ExportRow, RequestRow } from "../../actors/mail/erasure/rows.ts";
import { newestOf } from "../../lib/store/events/event_index.ts";
import { loadEvents } from "../../lib/store/events/event_store.ts";
import { isMemoryTight, payloadsPerRead } from "../../lib/memory.ts";
import {
  advanceRequest,
  readRequest,
  requestErasure,
  requestExport,
} from "../../actors/mail/erasure/requests.ts";
import { erasedRequest } from "../../actors/mail/erasure/erasure.ts";
import { inExport } from "../../actors/mail/erasure/export.ts";
import { page, type PageDeps } from "../server/cursor.ts";
import { withEvent, withEvents } from "../api/owner_answer.ts";
import { instantShown, iso, isoOrNull, listOf, listQuery, text } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";

/** Steps taken while the caller waits. Small requests answer complete, and large ones go on in the background. */
const STEPS_AT_ONCE = 20;

const status = z.enum(["queued", "running", "completed", "failed"]);

const erasureShown = z.object({
  id: idOf("erasure"),
  job_id: idOf("job"),
  tenant_id: idOf("tenant"),
  scope: erasureScope,
  identity_id: idOf("identity"),
  message_id: idOf("message").nullable(),
  thread_id: idOf("thread").nullable(),
  reason: z.string(),
  status,
  error: z.string().nullable(),
  receipt: erasureReceipt.nullable(),
  created_at: instantShown,
  completed_at: instantShown.nullable(),
});
const exportShown = z.object({
  id: idOf("export"),
  job_id: idOf("job"),
  tenant_id: idOf("tenant"),
  identity_id: idOf("identity").nullable(),
  status,
  events: z.int(),
  expires_at: instantShown.nullable(),
  created_at: instantShown,
  completed_at: instantShown.nullable(),
});

const showErasure = (owner: OwnerRef, row: ErasureRow) => ({
  id: row.id,
  job_id: owner.id,
  tenant_id: owner.tenant,
  scope: row.scope,
  identity_id: row.identity_id,
  message_id: row.message_id,
  thread_id: row.thread_id,
  reason: row.reason,
  status: row.status,
  error: row.error,
  receipt: erasedRequest(row)?.receipt ?? null,
  created_at: iso(row.created_at),
  completed_at: isoOrNull(row.completed_at),
});
const showExport = (owner: OwnerRef, row: ExportRow) => ({
  id: row.id,
  job_id: owner.id,
  tenant_id: owner.tenant,
  identity_id: row.identity_id,
  status: row.status,
  events: row.events,
  expires_at: isoOrNull(row.expires_at),
  created_at: iso(row.created_at),
  completed_at: isoOrNull(row.completed_at),
});

const exportParams = { export_id: idOf("export") };
const exportScope = { by: "owner", param: "export_id", thing: "job" } as const;

export type StepDeps = RequestDeps & Uses<"background" | "directory" | "log">;

export const requestRoutes: Route<StepDeps & PageDeps & Uses<"catalogue" | "ids" | "memoryBytes">>[] = [
  route({
    method: "POST",
    path: "/v1/erasure-requests",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id", in: "body" },
    summary: "Erase a message, a thread or an identity with the payloads of all events that carry it.",
    body: z.strictObject({
      tenant_id: tenantRef,
      scope: erasureScope,
      identity_id: idOf("identity").optional(),
      message_id: idOf("message").optional(),
      thread_id: idOf("thread").optional(),
      reason: text(500),
    }),
    response: withEvents("erasure_request", erasureShown),
    status: 202,
    handler: async ({ body, key, services, tenant }) => {
      const owner = await requestErasure(services, tenant, body, key);
      const row = await takeFirstSteps(services, owner);
      invariant(row.kind === "erasure", "O1 (an erasure's job is an erasure)");
      const events = shownEvents(row);
      return { body: { erasure_request: showErasure(owner, row), event: events.at(-1) ?? null, events } };
    },
  }),
  route({
    method: "GET",
    path: "/v1/erasure-requests/{erasure_request_id}",
    permission: "erasure:manage",
    scope: { by: "owner", param: "erasure_request_id", thing: "job" },
    summary: "Read an erasure request and, once it is complete, its receipt.",
    params: { erasure_request_id: idOf("erasure") },
    response: erasureShown,
    status: 200,
    handler: async ({ owner, services }) => {
      const row = await readRequest(services.kv, owner);
      if (row.kind !== "erasure") throw notFound("job");
      return { body: showErasure(owner, row) };
    },
  }),
  route({
    method: "POST",
    path: "/v1/exports",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id", in: "body" },
    summary: "Export the events of a tenant, or of one identity, up to now. Readable for seven days.",
    body: z.strictObject({ tenant_id: tenantRef, identity_id: idOf("identity").optional() }),
    response: withEvent("export", exportShown),
    status: 202,
    handler: async ({ body, key, services, tenant }) => {
      await requireBuiltIn(services, tenant, "exports", "export the events");
      const owner = await requestExport(services, tenant, body.identity_id ?? null, key);
      const row = await takeFirstSteps(services, owner);
      invariant(row.kind === "export", "O1 (an export's job is an export)");
      return { body: { export: showExport(owner, row), event: shownEvents(row)[0] ?? null } };
    },
  }),
  route({
    method: "GET",
    path: "/v1/exports/{export_id}",
    permission: "erasure:manage",
    scope: exportScope,
    summary: "Read an export's progress.",
    params: exportParams,
    response: exportShown,
    status: 200,
    handler: async ({ owner, services }) => ({ body: showExport(owner, await exportOf(services, owner)) }),
  }),
  route({
    method: "GET",
    path: "/v1/exports/{export_id}/events",
    permission: "erasure:manage",
    scope: exportScope,
    summary: "Read an export: the envelopes, newest first. What was erased since is not among them.",
    params: exportParams,
    query: listQuery,
    response: listOf(z.unknown()),
    status: 200,
    handler: async (ctx) => {
      const { owner, services } = ctx;
      const row = await exportOf(services, owner);
      // An export that is not complete or has expired has nothing to read.
      if (row.expires_at === null || row.expires_at <= services.now()) throw notFound("job");
      const limit = payloadsPerRead(ctx.query.limit, services);
      return {
        body: await page<EventIndexRow>({ ...ctx, query: { ...ctx.query, limit } }, {
          list: listScanned((bounds) => newestOf(services.kv, owner.tenant, bounds)),
          to: row.until,
          ...isMemoryTight(services) && { minBatch: limit },
          show: async (rows) => {
            const wanted = rows.filter(({ value }) => inExport(row, value)).map(({ id }) => id as EventKey);
            const found = await loadEvents(services.kv, wanted);
            return rows.map(({ id }) => asSent(found.get(id as EventKey)?.body ?? null));
          },
        }),
      };
    },
  }),
];

/** What a request sent so far, in order. No producer names it. */
export const shownEvents = (row: RequestRow) =>
  [row.kind === "erasure" ? row.deleted : null, row.event]
    .flatMap((event) =>
      event ? [{ id: event.id, event_id: null, type: event.type, sequence: event.sequence }] : []
    );

/** The envelope as it was sent, with the producer's numbers and order of keys. */
function asSent(body: Uint8Array | null): JsonText | null {
  return body === null ? null : new JsonText(new TextDecoder().decode(body), undefined);
}

async function exportOf(services: StepDeps, owner: OwnerRef): Promise<ExportRow> {
  const row = await readRequest(services.kv, owner);
  if (row.kind !== "export") throw notFound("job");
  return row;
}

/**
 * Takes the first steps of a request. Once it is answered, nothing that it erased is sent from here.
 * The request is stored, so an error here fails nothing: the sweep goes on.
 */
export async function takeFirstSteps(services: StepDeps, owner: OwnerRef): Promise<RequestRow> {
  try {
    const row = await advanceRequest(services, owner, (taken) => taken < STEPS_AT_ONCE);
    if (row.due !== null) services.background.wake("jobs");
    services.background.wake("deleted");
    return row;
  } catch {
    services.log.warn("job_left_to_sweep", { job_id: owner.id });
    return await readRequest(services.kv, owner);
  } finally {
    services.directory.invalidate();
  }
}
