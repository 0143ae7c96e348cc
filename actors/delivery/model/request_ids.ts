/** The response headers by which a receiver finds a request in its own logs, such as `x-request-id`. Pure. */

/** Request ids that an attempt keeps of a response that it shares with others, and the size of one with its name. */
const KEPT_REQUEST_IDS = 3, KEPT_REQUEST_ID_CHARS = 160;
const ID_NAME = /(?:request|correlation|trace|execution)-?id$/;
const OTHER_NAMES = new Set(["cf-ray", "x-amz-cf-id", "x-azure-ref", "x-cloud-trace-context", "x-vercel-id"]);

/** Null: there is none. */
export function requestIdsOf(headers: Record<string, string>): Record<string, string> | null {
  const ids = Object.entries(headers).filter(([name, value]) =>
    name.length + value.length <= KEPT_REQUEST_ID_CHARS && (ID_NAME.test(name) || OTHER_NAMES.has(name))
  );
  return ids.length === 0 ? null : Object.fromEntries(ids.slice(0, KEPT_REQUEST_IDS));
}
