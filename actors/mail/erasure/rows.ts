/**
 * The row of a request: what it is to do, how far it is, what came of it. No content of mail is in it (P1).
 */
import * as z from "zod";
import { ms } from "../../../lib/store/rows/columns.ts";
import { erasureScope, erasureStep } from "./types.ts";

const told = z.object({ id: z.string(), type: z.string(), sequence: z.int().positive() });

const progress = {
  /** `era_` or `exp_`. */
  id: z.string(),
  status: z.enum(["queued", "running", "completed", "failed"]),
  /**
   * Counts changes. A step on an older version has no effect, so two runners never do the same step twice.
   */
  version: z.int().nonnegative(),
  /** When to go on, Unix ms. Null once it is over. */
  due: ms.nullable(),
  /** The instance that goes on with it until then. */
  by: z.string().optional(),
  /** How often a step threw since the last one that succeeded. */
  throws: z.int().nonnegative(),
  /** Code of the last error. */
  error: z.string().nullable(),
  /** The last event key looked at, for steps that walk the tenant's events. */
  cursor: z.string().nullable(),
  /** Events erased or counted. */
  events: z.int().nonnegative(),
  created_at: ms,
  completed_at: ms.nullable(),
  /** The event it ended with. */
  event: told.nullable(),
};

export const erasureRow = z.object({
  kind: z.literal("erasure"),
  ...progress,
  scope: erasureScope,
  identity_id: z.string(),
  message_id: z.string().nullable(),
  thread_id: z.string().nullable(),
  /** Why, in the requester's words. Who may read the request sees it. No event carries it. */
  reason: z.string(),
  step: erasureStep,
  /** Messages under way: their rows go first, then the events that carry them. */
  current: z.array(z.string()),
  /** Keys of the events that were erased last. What code made of them goes before the next step. */
  erased: z.array(z.string()).optional(),
  /** Messages erased. */
  messages: z.int().nonnegative(),
  /** The `identity.deleted` that it sent before the event it ended with. */
  deleted: told.nullable().optional(),
});
export type ErasureRow = z.infer<typeof erasureRow>;

export const exportRow = z.object({
  kind: z.literal("export"),
  ...progress,
  /** Null: every event of the tenant. */
  identity_id: z.string().nullable(),
  /** The export ends before this event key. */
  until: z.string(),
  expires_at: ms.nullable(),
});
export type ExportRow = z.infer<typeof exportRow>;

export type RequestRow = ErasureRow | ExportRow;
