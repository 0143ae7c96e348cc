/** The URL that a change has replaced, for going back to it. */
import { hasMask } from "../../../lib/destinations/chat/masking.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/** Null: it is not kept, as a chat's never is, or the URL follows from a destination, or the endpoint has it again. */
export async function readFormerUrl(
  kv: Kv,
  row: EndpointRow,
  changeNumber: number | undefined,
): Promise<string | null> {
  const hash = row.changes?.find(({ number }) => number === changeNumber)?.past_url;
  if (hash === undefined || row.destination) return null;
  const { value: past } = await kv.get(attemptKeys.pastUrl(row.id, hash));
  return past === null || hasMask(past.url) || past.url === row.url ? null : past.url;
}
