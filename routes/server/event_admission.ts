/** Puts HTTP requests that bring events under admission control (`actors/ingest/admission.ts`). */
import { principalOf } from "../../actors/accounts/model/principal.ts";
import { holds } from "../../actors/accounts/model/reach.ts";
import { Admission } from "../../actors/ingest/admission.ts";
import type { RateLimiter } from "../../actors/ingest/rate_limiter.ts";
import { MAX_BODY_BYTES } from "../../lib/limits.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { Route } from "./table.ts";
import type { PlainRequest } from "../../lib/listen/plain_messages.ts";

/**
 * Whether a request of this key is let in for its events. All others, and those that lack the permission, count
 * as requests of the key.
 */
export const bringsEvents = (row: Route, key: KeyRow, request: PlainRequest): boolean =>
  row.events !== null && row.permission !== "public" && holds(key, row.permission) &&
  (row.getsOrCreates?.(request) ?? true);

/** @param headers of the response: `RateLimit-*` are added to them */
export function admissionOf(
  limiter: RateLimiter,
  row: Route,
  request: PlainRequest,
  key: KeyRow,
  headers: Record<string, string>,
): Admission {
  const atMost = { events: row.events!.atMost, bytes: () => mostBytesOf(request) };
  return new Admission(limiter, principalOf(key), atMost, headers);
}

function mostBytesOf({ body, headers }: PlainRequest): number {
  if (body === null) return 0;
  const declared = headers.get("content-length") ?? "";
  return /^\d+$/.test(declared) ? Math.min(Number(declared), MAX_BODY_BYTES) : MAX_BODY_BYTES;
}
