/**
 * Keeps a keyed request from making its change twice. The change's own commit writes a marker, which is deleted when the
 * response is stored. A repeat that finds a marker knows that the first request died in between.
 *
 *   ["idem_part", "key_1", "platform", "my-key", -1]   { fingerprint: "…", change: { action: "webhook.created", … } }
 */
import { ApiError } from "../../lib/errors.ts";
import type { Key } from "../../lib/store/key.ts";
import { type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { controlKeys, type IdempotencyPart, type MarkedChange } from "../../lib/store/rows/control.ts";
import type { Claimed } from "./rows.ts";

/** No event of a request has this place. */
const PLACE = -1;

const markerKey = ({ id }: Claimed): Key<IdempotencyPart> => controlKeys.idempotencyPart(...id, PLACE);

/** The marker's row, for the commit of the change. */
export function markerOf(
  claim: Claimed,
  change: MarkedChange,
): { key: Key<IdempotencyPart>; value: IdempotencyPart } {
  const key = markerKey(claim);
  claim.parts.set(PLACE, key);
  return { key, value: { fingerprint: claim.fingerprint, places: [PLACE], result: [], change } };
}

export function markerWrite(claim: Claimed, change: MarkedChange): Write {
  const { key, value } = markerOf(claim, change);
  return setRow(key, value, { expireIn: claim.ttlMs });
}

/** The change that an earlier try of the request has made. Null: it made none. */
export async function earlierChange(kv: Kv, claim: Claimed, now: number): Promise<MarkedChange | null> {
  const { value } = await kv.get(markerKey(claim)), change = value?.change;
  return change && value.fingerprint === claim.fingerprint && now < change.at + claim.ttlMs ? change : null;
}

export const alreadyApplied = ({ action, subject }: MarkedChange): ApiError =>
  new ApiError(
    "already_applied",
    `Cannot repeat the response: the first request under this Idempotency-Key made its change (${action} ${subject}), ` +
      "and ended before it responded.",
    "Do not send the request again. Read what it changed, and rotate a secret that you did not receive.",
    { action, subject },
  );
