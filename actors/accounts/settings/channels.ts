/** An endpoint's `channels`. The column exists only where it has some. */
import { storedChannels } from "../../../lib/channels.ts";
import { CHANNELS_VERSION, requireVersion, type StoreFormat } from "../../../lib/store/formats.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/**
 * @param given valid by `endpointChannels`. Undefined keeps the row's, and null removes them.
 * @throws ApiError 409 while a release runs that would send the endpoint events of every channel (U1)
 */
export function withChannels(
  format: StoreFormat,
  row: EndpointRow,
  given: readonly string[] | null | undefined,
): EndpointRow {
  if (given === undefined) return row;
  const { channels: _, ...without } = row, channels = storedChannels(given);
  if (channels === undefined) return without;
  requireVersion(format, CHANNELS_VERSION, "channels");
  return { ...without, channels };
}
