/**
 * Seals the responses about endpoints that are stored for an `Idempotency-Key`. They may hold a chat's URL, also in a
 * receiver's reply to a test. The key is derived from `PM_HASH_KEY`, which a repeat needs for its fingerprint anyway.
 * So a rotation of the master key need not read the idempotency key of every event.
 */
import { createHmac } from "node:crypto";
import { PREFIX } from "../../../../lib/ids.ts";
import type { Random } from "../../../../lib/runtime/ports.ts";
import { kidOfSealed, makeSealer, type Sealer } from "../../../../lib/runtime/seal.ts";
import type { RequestId } from "../../../../lib/store/response_chunks.ts";

export interface ResponseSealDeps {
  hashKey: Uint8Array;
  random: Random;
}

/** Whether it has the id of an endpoint or of an attempt. */
export const isAboutEndpoint = (body: string): boolean =>
  body.includes(`"${PREFIX.endpoint}`) || body.includes(`"${PREFIX.delivery}`);

export const sealResponse = (d: ResponseSealDeps, id: RequestId, body: string): Promise<string> =>
  sealerOf(d).seal(new TextEncoder().encode(body), id.join(" "));

/** A response that is not sealed is returned as it is. */
export const openResponse = async (d: ResponseSealDeps, id: RequestId, stored: string): Promise<string> =>
  kidOfSealed(stored) === null
    ? stored
    : new TextDecoder().decode(await sealerOf(d).open(stored, id.join(" ")));

const sealerOf = ({ hashKey, random }: ResponseSealDeps): Sealer =>
  makeSealer(new Uint8Array(createHmac("sha256", hashKey).update("stored responses").digest()), null, random);
