/**
 * A dialect is another API's conventions for a group of rows: credentials, query syntax and the form of errors.
 * Permissions, scopes and limits are checked as for any row, but a request over a rate limit is held briefly
 * (`holding_limiter.ts`), and idempotency keys follow `request_key.ts`. Its rows are left out of our OpenAPI document.
 */
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { demand } from "../auth.ts";
import type { ErrorAnswer } from "../errors.ts";
import type { Services } from "../services.ts";
import type { Route } from "../table.ts";
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";

export interface Dialect {
  /** The start of all its paths, such as `/api/v1`. A slash at the end of one is ignored. */
  prefix: string;
  /** Whether a body is read as JSON whatever its Content-Type says. */
  alwaysJson: boolean;
  /** @param client the caller's address. @throws ApiError 401, 429 */
  callerOf(headers: HeaderReader, client: string, services: Services, limiter: RateLimiter): Promise<KeyRow>;
  /** The usual check of a permission, in the dialect's words. @throws ApiError 403 */
  demand: typeof demand;
  /** The query's values for the names that the row declares. */
  queryOf(url: URL, row: Route): Record<string, string>;
  /** @param row null where none matched */
  errorAnswer(thrown: unknown, requestId: string, row: Route | null): ErrorAnswer;
  /** The error for a request under `prefix` that matches no row. */
  unknownRoute(path: string): Error;
  /** The CORS headers of any response to this request. */
  corsHeaders(request: Request): Record<string, string> | null;
}

/** The dialect that a request is for. @param target as in the request line: a path or a whole URL */
export function dialectAt(routes: readonly Route[], target: string): Dialect | undefined {
  const path = `${target.replace(/^https?:\/\/[^/]*/i, "").split("?", 1)[0]}/`;
  return routes.find(({ dialect }) => dialect && path.startsWith(`${dialect.prefix}/`))?.dialect;
}
