/** The progress of retention (`actors/delivery/retention/`), which `storeKeys.retention` holds. */
import * as z from "zod";
import type { EndpointId, TenantId } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

const retentionCursor = z.object({
  /** The position where the range's next page begins. */
  from: z.string(),
  /** When the row at that position should have been deleted. */
  since: ms,
});
export type RetentionCursor = z.infer<typeof retentionCursor>;

/** A range with more old rows than one page holds. */
const overdueRange = retentionCursor.extend({
  range: z.string(),
  /** Null: the range is the platform's or a partner's. */
  tenant: id<TenantId>().nullable(),
  endpoint: id<EndpointId>().nullable(),
});
export type OverdueRange = z.infer<typeof overdueRange>;

/** Without the optional fields, the next pass finds the same ranges again. */
export const retentionRow = z.object({
  phase: z.enum(["tenants", "platform", "endpoints"]),
  /** The last tenant or endpoint that the pass has visited. */
  after: z.string().nullable(),
  /** When the pass is due, or was due if it is under way. */
  due: ms,
  /** In the order of their turns. */
  backlog: z.array(overdueRange).optional(),
  /** The earliest `since` of the ranges that this pass found when the backlog was full. */
  overflow: ms.optional(),
  /** The storage usage of every tenant includes its events up to this time. */
  counted: ms.optional(),
});
export type RetentionRow = z.infer<typeof retentionRow>;

/** Of a tenant or an endpoint (`actors/delivery/retention/watermarks.ts`). */
export interface Watermark {
  /** The retention period of none of its rows counts from an earlier time. Unix ms. */
  oldest: number;
  /** The versionstamp of its own row. The watermark holds only for that version. */
  version: string;
}

export type SubjectKind = "tenants" | "endpoints";

/** Earlier releases copy these rows with the store, and otherwise ignore them (U1). */
export const retentionKeys = {
  watermark: (kind: SubjectKind, id: TenantId | EndpointId): Key<Watermark> => ["retention", kind, id],
  watermarks: (kind: SubjectKind): Prefix<Watermark> => ["retention", kind],
};

/** For how many ms the oldest known old row has been overdue, or the pass if that is longer. */
export function retentionLagMs(row: RetentionRow | null, now: number): number {
  if (row === null) return 0;
  const { due, overflow = now, backlog = [] } = row;
  // A store's first pass may be due at 0.
  return now - Math.min(now, due || now, overflow, ...backlog.map(({ since }) => since));
}
