/** Accepted events that lacked a form (`actors/ingest/missing_forms/`). One row holds the record of all tenants. */
import * as z from "zod";
import type { EndpointId, EventId, PartnerId, TenantId } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key } from "../key.ts";
import { id, ms } from "./columns.ts";

/** An entry ends this long after its last event, so that a nightly job's mistake is still there in the morning. */
export const MISSING_FORMS_KEPT_MS = DAY_MS;

/** The events of one tenant and type that lacked one version's form. It holds no payload (P1). */
export const missingFormEntry = z.object({
  /** Null: the entry sums up the tenants for which the row has no room. */
  tenant_id: id<TenantId>().nullable(),
  partner_id: id<PartnerId>().nullable(),
  type: z.string(),
  version: z.string(),
  count: z.int().positive(),
  first_at: ms,
  last_at: ms,
  /** These two are of the latest event. */
  event_id: id<EventId>(),
  error: z.string(),
  endpoints: z.array(id<EndpointId>()),
  /** An event after the latest one had the form. */
  fixed: z.literal(true).optional(),
});
export type MissingFormEntry = z.infer<typeof missingFormEntry>;

export const missingFormsRow = z.object({ entries: z.array(missingFormEntry), expires_at: ms });
export type MissingFormsRow = z.infer<typeof missingFormsRow>;

export const missingFormKeys = { record: (): Key<MissingFormsRow> => ["missing_forms"] };
