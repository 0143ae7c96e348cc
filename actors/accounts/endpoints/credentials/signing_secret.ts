/** An endpoint's signing secret: creating it, and comparing it with a given one. */
import { invariant } from "../../../../lib/errors.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Random } from "../../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { formatSecret, parseSecret, SECRET_BYTES } from "../../../../lib/signing/signing.ts";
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

/** `whsec_…`. Null: it cannot be decrypted. */
export const currentSecret = (d: SecretDeps, row: EndpointRow): Promise<string | null> =>
  d.sealer.open(row.secret_enc, secretAad("secret_enc", row.id)).then(formatSecret, () => null);

/** A secret that cannot be decrypted equals none, so that a rotation can replace it. */
export const hasSecret = async (d: SecretDeps, row: EndpointRow, secret: string): Promise<boolean> =>
  await currentSecret(d, row) === secret;
