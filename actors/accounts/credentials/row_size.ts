/** Long credentials and metadata share one stored value with the endpoint's other settings. Pure. */
import { invalidRequest } from "../../../lib/errors.ts";
import { MAX_VALUE_BYTES } from "../../../lib/limits.ts";
import { storedBytes } from "../../../lib/store/measure.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { storedCredentials } from "./url_credentials.ts";

/** For what the service itself adds later: rotated secrets, holds, notices. */
const RESERVE_BYTES = 4_096;

/** @throws ApiError 400 when a row with credentials or metadata would not fit into the store */
export function checkRowSize(row: EndpointRow): void {
  const hasNone = storedCredentials(row).length === 0 && row.tls === undefined;
  if (hasNone && row.metadata === undefined) return;
  if (storedBytes(row) <= MAX_VALUE_BYTES - RESERVE_BYTES) return;
  if (row.metadata !== undefined) {
    throw invalidRequest(
      [{ path: "metadata", message: "is too large to store together with the endpoint's other settings" }],
      "Use less metadata, fewer event types, such as a family (order.*), or shorter credentials.",
    );
  }
  throw invalidRequest(
    [{ path: "body", message: "is too large to store together with the endpoint's credentials" }],
    "Use fewer event types, such as a family (order.*), or shorter credentials.",
  );
}
