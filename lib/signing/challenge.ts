/**
 * The challenge and response of Standard Webhooks' endpoint verification. Pure.
 *
 *   webhook-challenge: <32 random bytes in base64>
 *   webhook-challenge-response: v1,<base64 of HMAC(HMAC(key, "wev-v1"), challenge)>
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { isSameDigest } from "./constant_time.ts";
import { parseSecret } from "./signing.ts";

export const CHALLENGE_HEADER = "webhook-challenge";
export const CHALLENGE_RESPONSE_HEADER = "webhook-challenge-response";
export const CHALLENGE_BYTES = 32;

/** What a receiver proves that it holds. */
export interface ChallengeKey {
  version: "v1" | "v2a";
  bytes: Uint8Array;
}

export const v1ChallengeKey = (secret: Uint8Array): ChallengeKey => ({ version: "v1", bytes: secret });

export const v2aChallengeKey = (publicKey: Uint8Array, endpointId: string): ChallengeKey => ({
  version: "v2a",
  bytes: new Uint8Array([...publicKey, ...Buffer.from(`.${endpointId}`)]),
});

/** From `whsec_…`, or from `whpk_…` with the endpoint's id. Null for anything else. */
export function parseChallengeKey(text: string, endpointId: string | undefined): ChallengeKey | null {
  const secret = parseSecret(text);
  if (secret !== null) return v1ChallengeKey(secret);
  if (!endpointId || !text.startsWith("whpk_")) return null;
  return v2aChallengeKey(Buffer.from(text.slice("whpk_".length), "base64"), endpointId);
}

export function challengeResponse({ version, bytes }: ChallengeKey, challenge: string): string {
  const derived = createHmac("sha256", bytes).update("wev-v1").digest();
  return `${version},${createHmac("sha256", derived).update(challenge).digest("base64")}`;
}

/** Whether the whole header is the response under one of the keys. */
export function isChallengeMet(keys: readonly ChallengeKey[], challenge: string, header: string): boolean {
  return keys.some((key) => isSameDigest(challengeResponse(key, challenge), header));
}
