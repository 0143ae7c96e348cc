/**
 * What the cancellations of an endpoint selected, while a delivery may still be on its way. Earlier releases ignore it.
 *
 *   ["endpoint", "whk_1"]            { cancellations: { last: 7, stored: 1 }, … }
 *   ["cancellation", "whk_1", 7]     { number: 7, made: "01K6…", types: ["order.*"] }
 */
import * as z from "zod";
import type { EndpointId, EventKey } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

/** They fit one value together with the most types that a request may name. */
export const MAX_KEYS_PER_CANCELLATION = 250;

export const cancellationRow = z.object({
  /** Counts the endpoint's cancellations from 1. */
  number: z.int().positive(),
  /** A ULID of when it was made. Without `keys`, it selects only the events whose keys are lower. */
  made: z.string(),
  types: z.array(z.string()).optional(),
  since: ms.optional(),
  until: ms.optional(),
  keys: z.array(id<EventKey>()).optional(),
});
export type CancellationRow = z.infer<typeof cancellationRow>;

/** In the endpoint's row: the number of its last cancellation, and how many of them have a row. */
export const cancellationCounts = z.object({ last: z.int().positive(), stored: z.int().nonnegative() });
export type CancellationCounts = z.infer<typeof cancellationCounts>;

export const cancellationKeys = {
  cancellation: (
    endpoint: EndpointId,
    number: number,
  ): Key<CancellationRow> => ["cancellation", endpoint, number],
  cancellationsOf: (endpoint: EndpointId): Prefix<CancellationRow> => ["cancellation", endpoint],
  all: (): Prefix<CancellationRow> => ["cancellation"],
};
