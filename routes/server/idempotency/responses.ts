/**
 * The first response as it is stored, and as a repeat gets it. No secret is stored in the clear. `/v1` leaves secrets
 * out, and says so: `"secret_replayed":false`. A dialect encrypts the response under a key that is derived from the
 * request's token, so only a repeat can read it, and a rotation of the master key need not know of it.
 */
import { createHmac } from "node:crypto";
import {
  isAboutEndpoint,
  openResponse,
  sealResponse,
} from "../../../actors/accounts/endpoints/chat/sealed_responses.ts";
import type { RequestKey } from "../../../actors/idempotency/lookup.ts";
import { JsonText } from "../../../lib/json/json.ts";
import { makeSealer, type Sealer } from "../../../lib/runtime/seal.ts";
import { joinResponse } from "../../../lib/store/response_chunks.ts";
import type { IdempotencyRow } from "../../../lib/store/rows/control.ts";
import type { Services } from "../services.ts";
import type { Reply, Route } from "../table.ts";
import { changeLost } from "../../../actors/idempotency/rows.ts";

const encoder = new TextEncoder(), decoder = new TextDecoder();

/** @param body the JSON text of the response, or "" for none */
export async function storedBody(
  d: Services,
  { secret, id }: RequestKey,
  { oneTime }: Route,
  body: string,
): Promise<string> {
  if (secret !== null) return await sealerOf(d, secret).seal(encoder.encode(body), id[2]);
  const kept = oneTime.length === 0 ? body : withoutSecrets(body, oneTime);
  if (!isAboutEndpoint(kept)) return kept;
  return await sealResponse({ hashKey: d.config.hashKey, random: d.random }, id, kept);
}

function withoutSecrets(body: string, oneTime: Route["oneTime"]): string {
  const fields = JSON.parse(body) as Record<string, unknown>;
  for (const field of oneTime) delete fields[field];
  return JSON.stringify({ ...fields, secret_replayed: false });
}

/** Null: the row has no response, or the route has no more use for it. */
export async function storedReply(
  d: Services,
  { secret, id }: RequestKey,
  { isUsable }: Route,
  { response }: IdempotencyRow,
): Promise<Reply<number> | null> {
  if (response === null) return null;
  const stored = await joinResponse(d.kv, id, response);
  if (stored === null) throw changeLost();
  const body = secret === null
    ? await openResponse({ hashKey: d.config.hashKey, random: d.random }, id, stored)
    : decoder.decode(await sealerOf(d, secret).open(stored, id[2]));
  if (await isUsable?.(body, d) === false) return null;
  return { status: response.status, body: body === "" ? undefined : new JsonText(body, undefined) };
}

function sealerOf({ random }: Services, secret: string): Sealer {
  const key = createHmac("sha256", "first response").update(secret).digest();
  return makeSealer(new Uint8Array(key), null, random);
}
