/** What the rows of an earlier release tell about its pepper and hash key. Those releases recorded neither. */
import { keyMatches, parseKey } from "../../../lib/api_key_text.ts";
import { ATTEMPT_ERRORS, type AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import type { Secrets } from "../../../lib/settings/config.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { aadOf, unseal } from "../../delivery/attempts/responses/sealing.ts";
import { earlierPrintOf, type Kept, printOf, UNSHARED } from "../../delivery/model/exchange.ts";

export type Evidence = "right" | "wrong" | "none";

const SAMPLED_ENDPOINTS = 100;
const SAMPLED_RESPONSES = 10;
const ERRORS = [null, ...Object.keys(ATTEMPT_ERRORS)] as (AttemptError | null)[];

export const hasApiKeys = async (kv: Kv): Promise<boolean> =>
  (await Array.fromAsync(kv.list({ prefix: controlKeys.apiKeysById() }, { limit: 1 }))).length > 0;

/**
 * `PM_FIRST_KEY` is the only API key whose text a starting service knows.
 * @param before a key that was created later may have been hashed with an unproven pepper, Unix ms
 */
export async function pepperEvidence(
  kv: Kv,
  { firstKey, keyPepper }: Secrets,
  before: number,
): Promise<Evidence> {
  const key = firstKey && parseKey(new TextDecoder().decode(firstKey.bytes));
  const row = key && (await kv.get(controlKeys.apiKey(key.lookup))).value;
  if (!row || row.created_at >= before) return "none";
  if (keyMatches(key.text, row.hash, keyPepper.bytes)) return "right";
  return (await newestPlatformKeys(kv))[0] === key.lookup ? "wrong" : "none";
}

/** The look-up parts of the last two. An operator who changed the pepper on purpose has created a key since. */
export const newestPlatformKeys = (kv: Kv): Promise<string[]> =>
  Array.fromAsync(
    kv.list({ prefix: controlKeys.apiKeysOfScope("platform") }, { limit: 2, reverse: true }),
    ({ value }) => value,
  );

/**
 * An endpoint's health has a keyed hash of its last failed response, which is stored too.
 * @param before a later response may have been hashed with an unproven key, Unix ms
 */
export async function hashKeyEvidence(
  kv: Kv,
  { hashKey: { bytes } }: Secrets,
  sealer: Pick<Sealer, "open">,
  before: number,
): Promise<Evidence> {
  const rows = kv.list({ prefix: endpointKeys.endpoints() }, { limit: SAMPLED_ENDPOINTS });
  const ids = await Array.fromAsync(rows, ({ value }) => value.id);
  const responses = (await getAll(kv, ids.map(endpointKeys.health))).flatMap(({ value }, i) =>
    (value?.answers ?? []).filter(({ since, print }) => since < before && print !== UNSHARED).map((seen) => ({
      ...seen,
      endpoint: ids[i]!,
    }))
  );
  let evidence: Evidence = "none";
  for (
    const { endpoint, exchange, print } of responses.sort((a, b) => b.since - a.since).slice(
      0,
      SAMPLED_RESPONSES,
    )
  ) {
    const { value } = await kv.get(attemptKeys.exchange(endpoint, exchange));
    const kept = value && await unseal<Kept>(sealer, value.sealed, aadOf(endpoint, exchange));
    if (kept === null || kept.erased) continue;
    const prints = ERRORS.flatMap((
      error,
    ) => [printOf(bytes, kept, error), earlierPrintOf(bytes, kept, error)]);
    if (prints.includes(print)) return "right";
    evidence = "wrong";
  }
  return evidence;
}
