/** What a row may hold of type names and wildcards, such as an endpoint's `events` or a recovery's `types`. */
import { invalidRequest } from "../../errors.ts";

/** All type names and wildcards of one endpoint or recovery, which share a row with its other settings. */
export const MAX_TYPE_LIST_CHARS = 25_600;

/**
 * @param path of the list in the request
 * @throws ApiError 400 if the list does not fit a row
 */
export function requireStorablePatterns(
  patterns: readonly string[],
  path: string,
): void {
  if (patterns.reduce((sum, { length }) => sum + length, 0) > MAX_TYPE_LIST_CHARS) {
    throw invalidRequest(
      [{ path, message: `must be at most ${MAX_TYPE_LIST_CHARS} characters in all` }],
      'Replace names with a wildcard, such as "order.*".',
    );
  }
}
