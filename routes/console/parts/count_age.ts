/** Whether a figure is too old to be shown as it is. Pure. */
import type { Backlog } from "../../../actors/delivery/stats/backlog.ts";
import type { Waiting } from "../../../actors/incidents/waiting.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { count } from "../format.ts";

/** A count from this age on is shown with its age. */
const AGED_MS = 2 * SECOND_MS;

export const isAged = (countedAt: number, now: number): boolean => now - countedAt >= AGED_MS;

/** Whether the count has nothing of an endpoint only because it is older than the endpoint's failures. */
export const isUncounted = (
  { at, endpoints }: Pick<Backlog, "at" | "endpoints">,
  { row, health }: Pick<Waiting, "row" | "health">,
): boolean => !endpoints.has(row.id) && at < (health?.last_failure_at ?? 0);

/**
 * A total of the hourly statistics. They are written every few seconds, so an endpoint's health may know of an attempt that
 * they do not have yet: then the total is a dash, not 0.
 * @param lastAt the endpoint's last such attempt @param from the start of the first hour
 */
export const totalText = (total: number, lastAt: number | null | undefined, from: number): string =>
  total === 0 && (lastAt ?? -Infinity) >= from ? NOT_COUNTED : count(total);

export const NOT_COUNTED = "–";
