/**
 * The token of a probe request, signed with `PM_HASH_KEY` so that any instance of the service can verify it. Pure.
 *
 *   hold.1790000008000.3f9c0a17d2b45e68.<MAC>      the receiver holds the request until that time
 *   quick.1790000008000.3f9c0a17d2b45e68.<MAC>     it responds at once
 */
import { createHmac } from "node:crypto";
import { SECOND_MS } from "../../../lib/limits.ts";
import { isSameDigest } from "../../../lib/signing/constant_time.ts";

export interface ProbeToken {
  kind: "hold" | "quick";
  /** Unix ms. The token expires soon after. */
  until: number;
  /** Random, and the same for all requests of one probe: 16 hex digits. */
  run: string;
}

/** Twice as many as a Durable Object may wait for. */
export const PROBE_HANGING_REQUESTS = 12;
export const MAX_PROBE_HOLD_MS = 8 * SECOND_MS;
const MAC_DIGITS = 32;
const FORMAT = /^((hold|quick)\.(\d{1,15})\.([0-9a-f]{16}))\.([0-9a-f]{32})$/;

const macOf = (payload: string, hashKey: Uint8Array): string =>
  createHmac("sha256", hashKey).update(`doctor probe\n${payload}`).digest("hex").slice(0, MAC_DIGITS);

export function signToken({ kind, until, run }: ProbeToken, hashKey: Uint8Array): string {
  const payload = `${kind}.${Math.round(until)}.${run}`;
  return `${payload}.${macOf(payload, hashKey)}`;
}

/** Null unless it was signed with this key. It may have expired. @param hashKey null: any signature passes */
export function verifyToken(text: string, hashKey: Uint8Array | null): ProbeToken | null {
  const [, payload, kind, until, run, mac] = FORMAT.exec(text) ?? [];
  if (payload === undefined) return null;
  if (hashKey !== null && !isSameDigest(mac!, macOf(payload, hashKey))) return null;
  return { kind: kind as ProbeToken["kind"], until: Number(until), run: run! };
}
