/**
 * How exchanges and request ids are sealed. The plaintext is JSON. That of a long exchange is
 * compressed: the JSON's length in four bytes, of which the first is 0, and then a Zstandard frame.
 */
import { Buffer } from "node:buffer";
import type { EndpointId, EventKey, ExchangeId } from "../../../../lib/ids.ts";
import { sealAad, type Sealer, SealError } from "../../../../lib/runtime/seal.ts";
import { compress, decompress } from "../../../../lib/store/events/payload/compression.ts";
import type { Kept } from "../../model/exchange.ts";

const LENGTH_BYTES = 4;
/** An exchange with a short body stays below this, and would shrink by little. */
const MIN_COMPRESSED_BYTES = 640;

export const aadOf = (endpoint: EndpointId, id: ExchangeId): string =>
  sealAad("exchanges", "sealed", `${endpoint}/${id}`);

export const idsAadOf = (endpoint: EndpointId, event: EventKey): string =>
  sealAad("attempts", "request_ids", `${endpoint}/${event}`);

export function sealExchange(
  { sealer }: { sealer: Pick<Sealer, "seal"> },
  endpoint: EndpointId,
  id: ExchangeId,
  kept: Kept,
): Promise<string> {
  const json = Buffer.from(JSON.stringify(kept)), aad = aadOf(endpoint, id);
  if (json.length < MIN_COMPRESSED_BYTES) return sealer.seal(json, aad);
  const frame = compress(json), plain = Buffer.allocUnsafe(LENGTH_BYTES + frame.length);
  plain.set(frame, plain.writeUInt32BE(json.length));
  return sealer.seal(plain, aad);
}

/** Null: its master key is gone. */
export async function openSealed(
  sealer: Pick<Sealer, "open">,
  sealed: string,
  aad: string,
): Promise<Buffer | null> {
  try {
    return Buffer.from(await sealer.open(sealed, aad));
  } catch (error) {
    if (error instanceof SealError) return null;
    throw error;
  }
}

/** Null: its master key is gone. */
export async function unseal<T>(
  sealer: Pick<Sealer, "open">,
  sealed: string,
  aad: string,
): Promise<T | null> {
  const plain = await openSealed(sealer, sealed, aad);
  if (plain === null) return null;
  const json = plain[0] === 0 ? decompress(plain.subarray(LENGTH_BYTES), plain.readUInt32BE()) : plain;
  return JSON.parse(new TextDecoder().decode(json));
}
