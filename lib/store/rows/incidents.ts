/**
 * Incidents of degraded endpoints, and the evidence for them (`actors/delivery/degradation/`).
 *
 *   ["incident", "whk_1"]   { since: 1790000000000, types: [{ type: "invoice.paid", events: 19, … }], share: null }
 *   ["evidence", "whk_1"]   { types: [{ type: "order.paid", succeeded_at: 1790000540000, … }], minutes: […], … }
 */
import * as z from "zod";
import type { EndpointId, EventKey } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { attemptError } from "./attempts.ts";
import { id, ms } from "./columns.ts";

/** Failures are forgotten after so long without another one. No retry waits for that long. */
export const SILENCE_MS = 2 * DAY_MS;

const count = z.int().nonnegative();

/** The latest failed attempt. */
const lastFailure = z.object({
  last_at: ms,
  event: id<EventKey>(),
  error: attemptError,
  http_status: z.int().nullable(),
});
export type LastFailure = z.infer<typeof lastFailure>;

/** `events` of the type have failed since `since`. */
const failingType = lastFailure.extend({ type: z.string(), since: ms, events: count });
export type FailingType = z.infer<typeof failingType>;

/** It exists while the endpoint's row has `degraded`, and has either types or a share. */
export const incidentRow = z.object({
  since: ms,
  types: z.array(failingType),
  /** Of the latest `total` events, `failed` have failed their first attempt. */
  share: lastFailure.extend({ failed: count, total: count }).nullable(),
});
export type IncidentRow = z.infer<typeof incidentRow>;

/** The failures of one type since its last success. */
const typeStreak = lastFailure.extend({
  since: ms,
  first_attempts: count,
  /** Its first few events, so that their retries are not taken for further events. */
  sample: z.array(id<EventKey>()),
  /** The response may be about the event, as a 422 or a 500 may, unlike a 502. */
  is_rejection: z.boolean(),
  /** The streak has replaced one of the other kind, which had so many events. */
  earlier_events: count.optional(),
  /** How often the type has failed again after a success of another type. */
  confirmations: count,
  /** The latest such success, and whether a failure has followed it. */
  witness: z.object({ at: ms, counted: z.boolean() }).nullable(),
});
export type TypeStreak = z.infer<typeof typeStreak>;

/** A time is 0 if no such attempt is known. */
const typeEvidence = z.object({
  type: z.string(),
  succeeded_at: ms,
  failed_at: ms,
  streak: typeStreak.nullable(),
});
export type TypeEvidence = z.infer<typeof typeEvidence>;

/** First attempts in the minute of `at`. `streaks` counts the failures that directly followed a success. */
const minuteCounts = z.object({ at: ms, total: count, failed: count, streaks: count });
export type MinuteCounts = z.infer<typeof minuteCounts>;

/** What all instances have seen of an endpoint with recent failures. Other endpoints have no row. */
export const evidenceRow = z.object({
  types: z.array(typeEvidence),
  minutes: z.array(minuteCounts),
  /** The latest failed first attempt, and the successes since. */
  failure: lastFailure.nullable(),
  successes: count,
  saved_at: ms,
});
export type EvidenceRow = z.infer<typeof evidenceRow>;

export const incidentKeys = {
  incident: (endpoint: EndpointId): Key<IncidentRow> => ["incident", endpoint],
  incidents: (): Prefix<IncidentRow> => ["incident"],
  evidence: (endpoint: EndpointId): Key<EvidenceRow> => ["evidence", endpoint],
  allEvidence: (): Prefix<EvidenceRow> => ["evidence"],
};
