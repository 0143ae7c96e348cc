/** Rejected events (`actors/ingest/rejections/`). A fixed number of rows holds all of them, so one read gets the log. */
import * as z from "zod";
import type { Id, PartnerId, TenantId } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key } from "../key.ts";
import { id, ms } from "./columns.ts";

export const REJECTIONS_KEPT_MS = 7 * DAY_MS;
export const REJECTION_SHARDS = 10;

/** One rejected event, or several with the same error. The ids are then those of the latest. It holds no payload. */
export const rejection = z.object({
  id: id<Id<"rejection">>(),
  at: ms,
  first_at: ms,
  count: z.int().positive(),
  /** An API key, a source, or the relay inside the service. */
  key_id: id<Id<"key"> | Id<"source"> | "outbox">(),
  /** The key's scope: `platform`, `ptn_…` or `ten_…`. */
  sender: id<"platform" | PartnerId | TenantId>(),
  /** The pattern of the route. Null for the relay inside the service. */
  route: z.string().nullable(),
  request_id: id<Id<"request">>().nullable(),
  /** Null: the event names no tenant that its sender reaches. */
  tenant_id: id<TenantId>().nullable(),
  partner_id: id<PartnerId>().nullable(),
  /** These four are as the sender wrote them, shortened. */
  tenant: z.string().nullable(),
  type: z.string().nullable(),
  owner: z.string().nullable(),
  event_id: z.string().nullable(),
  status: z.int(),
  code: z.string(),
  field: z.string().nullable(),
  reason: z.string(),
});
export type Rejection = z.infer<typeof rejection>;

export const rejectionsRow = z.object({
  /** Oldest first. */
  entries: z.array(rejection),
  /** The time of the latest rejection that no entry counts, or 0. */
  dropped_at: ms,
  expires_at: ms,
});
export type RejectionsRow = z.infer<typeof rejectionsRow>;

export const rejectionKeys = {
  shard: (shard: number): Key<RejectionsRow> => ["rejections", shard],
};

export const REJECTION_KEYS: readonly Key<RejectionsRow>[] = Array.from(
  { length: REJECTION_SHARDS },
  (_, shard) => rejectionKeys.shard(shard),
);
