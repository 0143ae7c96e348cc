/** Long credentials and metadata share one stored value with the endpoint's other settings. Pure. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { MAX_VALUE_BYTES } from "../../../../lib/store/kv.ts";
import { storedBytes } from "../../../../lib/store/commit/measure.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

/** For what the service itself adds later: rotated secrets, holds, notices, the latest changes. */
const RESERVE_BYTES = 4_096;

/** @throws ApiError 400 when the row would not fit into the store */
export function checkRowSize({ changes: _, ...row }: EndpointRow): void {
  if (storedBytes(row) <= MAX_VALUE_BYTES - RESERVE_BYTES) return;
  if (row.metadata !== undefined) {
    throw invalidRequest(
      [{ path: "metadata", message: "is too large to store together with the endpoint's other settings" }],
      "Use less metadata, fewer event types, such as a family (order.*), or shorter credentials.",
    );
  }
  throw invalidRequest(
    [{ path: "body", message: "is too large to store together with the endpoint's credentials and headers" }],
    "Use fewer event types, such as a family (order.*), or shorter credentials.",
  );
}
