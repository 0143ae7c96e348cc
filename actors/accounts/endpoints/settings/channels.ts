/** An endpoint's `channels`. The column exists only where it has some. */
import { storedChannels } from "../../../../lib/events/channels.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";

/** @param given valid by `endpointChannels`. Undefined keeps the row's, and null removes them. */
export function withChannels(
  row: EndpointRow,
  given: readonly string[] | null | undefined,
): EndpointRow {
  if (given === undefined) return row;
  const { channels: _, ...without } = row, channels = storedChannels(given);
  if (channels === undefined) return without;
  return { ...without, channels };
}
