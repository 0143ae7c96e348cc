/** An endpoint's signing secret: creating it, and sealing the old one again for a rotation's overlap. */
import { ApiError, invariant } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Random } from "../../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { formatSecret, parseSecret, SECRET_BYTES } from "../../../../lib/signing/signing.ts";
import type { RotationOutcome } from "../../../../lib/text/rotation_words.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";

interface SecretDeps {
  random: Random;
  sealer: Pick<Sealer, "seal" | "open">;
}

export async function newSecret(
  d: SecretDeps,
  id: EndpointId,
  given?: string,
): Promise<{ secret: string; sealed: string }> {
  const bytes = given === undefined ? d.random.bytes(SECRET_BYTES) : parseSecret(given);
  invariant(bytes !== null, "a given secret is one that was checked");
  const sealed = await d.sealer.seal(bytes, secretAad("secret_enc", id));
  return { secret: formatSecret(bytes), sealed };
}

/** When the previous secret stops signing, in Unix ms. Null: only the current secret signs. */
export const overlapEnd = ({ prev_secret_expires_at: end }: EndpointRow, now: number): number | null =>
  (end ?? 0) > now ? end : null;

/** What became of the earlier secrets, from an endpoint's row before and after a rotation. */
export function rotationOutcome(old: EndpointRow, row: EndpointRow): RotationOutcome {
  if (row.secret_enc === old.secret_enc) return "unchanged";
  if (overlapEnd(old, row.updated_at) === null) return "rotated";
  if (row.prev_secret_enc === null) return "ended_both";
  return row.prev_secret_enc === old.prev_secret_enc ? "ended_replaced" : "ended_older";
}

/** `whsec_…`. Null: it cannot be decrypted. */
export const currentSecret = (d: SecretDeps, row: EndpointRow): Promise<string | null> =>
  d.sealer.open(row.secret_enc, secretAad("secret_enc", row.id)).then(formatSecret, () => null);

/** A secret that cannot be decrypted equals none, so that a rotation can replace it. */
export const hasSecret = async (d: SecretDeps, row: EndpointRow, secret: string): Promise<boolean> =>
  await currentSecret(d, row) === secret;

export async function resealed(d: SecretDeps, row: EndpointRow): Promise<string> {
  let plain: Uint8Array<ArrayBuffer>;
  try {
    plain = await d.sealer.open(row.secret_enc, secretAad("secret_enc", row.id));
  } catch {
    throw new ApiError(
      "unavailable",
      "Cannot rotate with an overlap: the current secret cannot be decrypted.",
      "Rotate with overlap_hours 0, or restore the master key.",
    );
  }
  return await d.sealer.seal(plain, secretAad("prev_secret_enc", row.id));
}
