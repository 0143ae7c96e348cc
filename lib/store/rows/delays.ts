/**
 * The delays of endpoints whose events wait too long (`actors/delivery/delays/`). A delay is a field of its endpoint's row,
 * and has an index entry. Earlier releases ignore both.
 *
 *   ["endpoint", "whk_1"]   { delayed: { cause: "blocked", since: 1790000000000, at: 1790000070000, blocker: "01K6…" }, … }
 *   ["delayed", "whk_1"]    true
 */
import * as z from "zod";
import type { EndpointId, EventKey } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

/**
 * - `blocked`: events wait in order behind one that has failed.
 * - `throttled`: the receiver keeps asking to wait.
 * - `rate_limited`: they wait for the endpoint's `max_per_second`.
 * - `slow`: they arrive faster than the receiver takes them.
 * - `retrying`: many wait for their retries.
 * - `service`: the service does not send them.
 * - `outage`: they were left by an outage, which the endpoint's status already shows.
 */
export const DELAY_CAUSES = [
  "blocked",
  "throttled",
  "rate_limited",
  "slow",
  "retrying",
  "service",
  "outage",
] as const;
export type DelayCause = typeof DELAY_CAUSES[number];

export const delay = z.object({
  cause: z.enum(DELAY_CAUSES),
  /** When the oldest late event occurred, as the delay began. */
  since: ms,
  /** When a count first found this cause and this blocker. */
  at: ms,
  /** The failed event that the oldest blocked one waits for. */
  blocker: id<EventKey>().optional(),
  /** `endpoint.degraded` and the e-mail alert were sent. */
  announced: z.literal(true).optional(),
  /** It began soon after another delay, so it ends only after a hold-down period. */
  repeated: z.literal(true).optional(),
  /** No event has been late since then. */
  calm_since: ms.optional(),
});
export type Delay = z.infer<typeof delay>;

export const delayKeys = {
  entry: (endpoint: EndpointId): Key<true> => ["delayed", endpoint],
  entries: (): Prefix<true> => ["delayed"],
};
