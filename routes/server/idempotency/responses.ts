/**
 * The first response as it is stored, and as a repeat gets it. No secret is stored in the clear. `/v1` leaves secrets
 * out, and says so: `"secret_replayed":false`. A dialect encrypts the response under a key that is derived from the
 * request's token, so only a repeat can read it, and a rotation of the master key need not know of it.
 */
import { createHmac } from "node:crypto";
import { JsonText } from "../../../lib/json.ts";
import { makeSealer, type Sealer } from "../../../lib/runtime/seal.ts";
import type { IdempotencyRow } from "../../../lib/store/rows/control.ts";
import type { Services } from "../services.ts";
import type { Reply, Route } from "../table.ts";
import type { RequestKey } from "./request_key.ts";
import { readResponse } from "./rows.ts";

const encoder = new TextEncoder(), decoder = new TextDecoder();

/** @param body the JSON text of the response, or "" for none */
export async function storedBody(
  d: Services,
  { secret, id }: RequestKey,
  { oneTime }: Route,
  body: string,
): Promise<string> {
  if (secret !== null) return await sealerOf(d, secret).seal(encoder.encode(body), id[2]);
  if (oneTime.length === 0) return body;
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
  const stored = await readResponse(d.kv, id, response);
  const body = secret === null ? stored : decoder.decode(await sealerOf(d, secret).open(stored, id[2]));
  if (await isUsable?.(body, d) === false) return null;
  return { status: response.status, body: body === "" ? undefined : new JsonText(body, undefined) };
}

function sealerOf({ random }: Services, secret: string): Sealer {
  const key = createHmac("sha256", "first response").update(secret).digest();
  return makeSealer(new Uint8Array(key), null, random);
}
