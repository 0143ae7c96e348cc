/** What an application notes on an endpoint for itself: `metadata` and `external_id`. No delivery depends on them. Pure. */
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

export interface EndpointLabels {
  /** Replaces all of it. Null and `{}` remove it. */
  metadata?: Record<string, string> | null | undefined;
  /** Null removes it. */
  external_id?: string | null | undefined;
}

/** The row with the labels that are given. The others stay, and an empty one is no column. */
export function withLabels(row: EndpointRow, given: EndpointLabels): EndpointRow {
  const { metadata: oldMetadata, external_id: oldId, ...bare } = row;
  const { metadata = oldMetadata, external_id = oldId } = given;
  return {
    ...bare,
    ...metadata && Object.keys(metadata).length > 0 && { metadata },
    ...typeof external_id === "string" && { external_id },
  };
}
