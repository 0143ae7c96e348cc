/** Retry delays, in ms. They grow with the age of a problem, so a short one ends soon and a long one costs little. */

const SECOND_MS = 1_000, MINUTE_MS = 60 * SECOND_MS, HOUR_MS = 60 * MINUTE_MS;

const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

/**
 * After a failed request, or a refusal that ends by itself. Jitter keeps many objects from returning at once.
 * @param {number} ageMs since the first failure
 * @param {number | null | undefined} retryAfterSeconds what the service asked for
 */
export function transientDelayMs(ageMs, retryAfterSeconds) {
  const backoffMs = clamp(ageMs / 4, SECOND_MS, 5 * MINUTE_MS) * (1 - Math.random() / 4);
  return Math.ceil(Math.max(backoffMs, Math.min((Number(retryAfterSeconds) || 0) * SECOND_MS, HOUR_MS)));
}

/**
 * At least once a minute in the first hour. Then it slows down to once an hour, because each try writes billed rows.
 * @param {number} ageMs since the event was parked
 */
export const parkedDelayMs = (ageMs) =>
  Math.ceil(Math.max(clamp(ageMs / 2, 5 * SECOND_MS, MINUTE_MS), Math.min(ageMs / 60, HOUR_MS)));

/**
 * For the application's alarm handler: 2 s and doubling, as on the platform.
 * @param {number} retryCount of the run that failed
 */
export const handlerDelayMs = (retryCount) => Math.min(2 * SECOND_MS * 2 ** retryCount, HOUR_MS);

/** After the object's own storage failed in a flush. */
export const STORAGE_FAULT_DELAY_MS = 30 * SECOND_MS;
