/**
 * Warns of a secret that may be in its grace period. Svix signs with such a secret, and shows neither the secret nor
 * the rotation. The only trace is the endpoint's `updatedAt`. Pure.
 */
import { iso } from "../../../lib/instants.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import type { Json } from "../../api.ts";
import { WEBHOOK_ID } from "./gaps.ts";

const DEFAULT_GRACE_MS = DAY_MS, MAX_GRACE_MS = 7 * DAY_MS;
/** Svix reads its clock twice for a new endpoint. */
const CREATION_MS = 1;

/** Null: no previous secret can be valid. */
export function rotationNote({ id, createdAt, updatedAt }: Json, now: number): string | null {
  const at = Date.parse(updatedAt);
  if (!(now - at < MAX_GRACE_MS) || at - Date.parse(createdAt) <= CREATION_MS) return null;
  const when = now - at < DEFAULT_GRACE_MS
    ? `by default at ${iso(at + DEFAULT_GRACE_MS)}`
    : "which it has unless it was set to more than a day";
  return `It was changed in Svix at ${
    iso(at)
  }. If its secret was rotated, the receiver may still use the previous ` +
    `secret, which Svix does not show. Switch when the grace period has ended, ${when}. Or set the previous secret ` +
    `(pylota-webhooks endpoints rotate ${WEBHOOK_ID} --secret-file FILE) and import with --overwrite ${id}: then both sign for a day.`;
}
