/**
 * The latest changes to what an endpoint is sent. They are part of its row, and its health row says which of them were
 * tried. So an incident names the change before it without a search of the audit log.
 *
 *   ["endpoint", "whk_1"]   { changes: [{ number: 3, at: 1790000000000, kinds: ["url"], audit: "aud_1", … }], … }
 *   ["health", "whk_1"]     { tried: { succeeded: 2, first_failed: 3, failed: 3 }, … }
 */
import * as z from "zod";
import type { Id } from "../../ids.ts";
import { id, ms } from "./columns.ts";

/** Of several kinds in one save, the first here is named. `overlap`: the previous secret has stopped signing. */
export const changeKind = z.enum([
  "destination",
  "url",
  "auth",
  "tls",
  "headers",
  "secret",
  "overlap",
  "signatures",
  "code",
  "payload_version",
  "format",
  "timeout",
  "success_statuses",
  "schema",
]);
export type ChangeKind = z.infer<typeof changeKind>;

export const requestChange = z.object({
  /** Counts the endpoint's changes. Times cannot tell which settings an attempt had, because instances cache them. */
  number: z.int().positive(),
  at: ms,
  kinds: z.array(changeKind),
  audit: id<Id<"audit">>(),
  /** The hash of the URL that it replaced (`actors/delivery/attempts/called_urls.ts`). */
  past_url: z.string().optional(),
  /** Of a rotation: when the previous secret stops signing. */
  overlap_until: ms.optional(),
});
export type RequestChange = z.infer<typeof requestChange>;

/** The highest `number` with which an attempt has succeeded, has begun the current streak, and has failed. */
export const triedChanges = z.object({ succeeded: z.int(), first_failed: z.int(), failed: z.int() });
export type TriedChanges = z.infer<typeof triedChanges>;

export const NONE_TRIED: TriedChanges = { succeeded: 0, first_failed: 0, failed: 0 };
