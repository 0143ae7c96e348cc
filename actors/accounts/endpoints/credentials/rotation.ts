/** Rotates an endpoint's signing secret and Ed25519 key. Each replaced pair signs until its own expiry. */
import { ApiError, invalidState } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { HOUR_MS } from "../../../../lib/limits.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { FORMAT_11, requireVersion } from "../../../../lib/store/versions/formats.ts";
import {
  type PreviousKey,
  previousKeys,
  withPreviousKeys,
} from "../../../delivery/endpoints/previous_keys.ts";
import { withChangeEvents } from "../change_events.ts";
import { type By, changed, type EndpointDeps, live } from "../endpoints.ts";
import { newKey, opener, sealer } from "../seals.ts";
import { hasSecret, newSecret } from "./signing_secret.ts";

/** As in Svix. Each adds its signatures to every request. */
export const MAX_PREVIOUS_SECRETS = 10;

export interface Rotation {
  row: EndpointRow;
  secret: string;
  /** `unchanged`: the given secret was already the current one. */
  outcome: "rotated" | "unchanged";
}

/**
 * @param overlapHours for how long the replaced secret still signs. 0 ends it and all previous ones at once.
 * @param given a secret of the caller's own: `whsec_…`. The current one changes nothing, except with an overlap of 0.
 * @throws ApiError 404; 409 when too many secrets would sign; 503 when one that is to sign cannot be decrypted
 */
export async function rotateSecret(
  d: EndpointDeps,
  id: EndpointId,
  overlapHours: number,
  by: By,
  given?: string,
): Promise<Rotation> {
  const { secret, sealed } = await newSecret(d, id, given), key = endpointKeys.endpoint(id);
  return await change<Rotation>(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(key), old = live(value), now = d.now();
    const isRepeat = given !== undefined && await hasSecret(d, old, secret);
    const outcome = isRepeat ? "unchanged" : "rotated";
    if (isRepeat && (overlapHours > 0 || old.prev_secret_enc === null)) {
      return { unit: null, result: { row: old, secret, outcome } };
    }
    const previous = overlapHours === 0
      ? []
      : await keysThatStay(d, old, now + Math.round(overlapHours * HOUR_MS));
    const row: EndpointRow = {
      ...await withPreviousKeys(old, previous, sealer(d, old)),
      ...!isRepeat && { secret_enc: sealed, ...old.v1a_enc !== undefined && await newKey(d, id) },
      updated_at: now,
    };
    const writes = await changed(d, old, row, { action: "webhook.secret_rotated", by });
    const unit = await withChangeEvents(d, old, row, { checks: [{ key, versionstamp }], writes });
    return { unit, result: { row, secret, outcome } };
  });
}

/** The current keys, to expire at `expiresAt`, and the previous ones that still sign. */
async function keysThatStay(d: EndpointDeps, row: EndpointRow, expiresAt: number): Promise<PreviousKey[]> {
  const open = opener(d, row);
  let keys: PreviousKey[];
  try {
    const ed25519 = row.v1a_enc === undefined ? undefined : await open("v1a_enc");
    keys = [
      { secret: await open("secret_enc"), ed25519, expiresAt },
      ...await previousKeys(row, d.now(), open),
    ];
  } catch {
    throw new ApiError(
      "unavailable",
      "Cannot rotate with an overlap: the current secret cannot be decrypted.",
      "Rotate with overlap_hours 0, or restore the master key.",
    );
  }
  if (keys.length > MAX_PREVIOUS_SECRETS) {
    throw invalidState(
      `Cannot rotate with an overlap: ${MAX_PREVIOUS_SECRETS} previous secrets are still signing.`,
      "Wait until one has expired, or rotate with an overlap of 0, which ends them all.",
    );
  }
  if (keys.length > 1) requireVersion(d.schema, FORMAT_11, "a third signing secret");
  return keys;
}
