/**
 * Decides whether a process has the secrets that its store was written with. It only reads.
 *
 * The store records a check value of its pepper and of its hash key. A store without a record takes the values of its next
 * start, which `PM_REPLACE_SECRETS` can correct. The master key is always judged by the rows that it has encrypted.
 */
import { hash } from "node:crypto";
import { kidOf } from "../../../lib/runtime/seal.ts";
import type { Secret, Secrets } from "../../../lib/settings/config.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { countActiveInstances } from "../../../lib/store/versions/live_instances.ts";
import type { RecordedSecret, SecretsRecord } from "../../../lib/store/rows/store.ts";
import { isEmpty } from "../../../lib/store/transfer/is_empty.ts";
import { controlKeys } from "../../../lib/store/rows/control.ts";
import { checkOf } from "./secret_checks.ts";
import { type EndpointCount, judgeMasterKeys } from "./master_key.ts";

export type SecretName = "PM_MASTER_KEY" | "PM_KEY_PEPPER" | "PM_HASH_KEY";

const CODE_DIGITS = 8;

export interface VerdictDeps {
  kv: Kv;
  now(): number;
}

export interface Verdict {
  /** The secrets that are not the store's. */
  wrong: SecretName[];
  /** Complete when the master key is wrong, else possibly a sample. */
  endpoints: EndpointCount;
  /** What the store records if it runs with these secrets. */
  record: SecretsRecord;
  /** The value of `PM_REPLACE_SECRETS` that gives up the store's secrets. It depends on them, so it works once. */
  code: string;
}

export async function judgeSecrets(
  d: VerdictDeps,
  secrets: Secrets,
  found: SecretsRecord | null,
): Promise<Verdict> {
  const keys = [secrets.masterKey, secrets.masterKeyNext].flatMap((key) => key ? kidOf(key.bytes) : []);
  const [endpoints, pepperFits, hashKeyFits] = await Promise.all([
    judgeMasterKeys(d.kv, keys, found),
    hmacKeyFits(d, secrets.keyPepper, found?.pepper),
    hmacKeyFits(d, secrets.hashKey, found?.hash_key),
  ]);
  // Without endpoints any master key will do, unless a running instance is about to encrypt with another one.
  const differsFromInstances = found !== null && endpoints.total === 0 &&
    !keys.some((key) => found.master_keys.includes(key)) && await countActiveInstances(d) > 0;
  const expected = new Map<SecretName, unknown>();
  if (!endpoints.fits) expected.set("PM_MASTER_KEY", endpoints.missingKeys);
  if (differsFromInstances) expected.set("PM_MASTER_KEY", found.master_keys);
  if (!pepperFits) expected.set("PM_KEY_PEPPER", found?.pepper);
  if (!hashKeyFits) expected.set("PM_HASH_KEY", found?.hash_key);
  const lost = [...found?.lost_master_keys ?? [], ...endpoints.missingKeys];
  return {
    wrong: [...expected.keys()],
    endpoints,
    record: {
      master_keys: keys,
      lost_master_keys: lost.filter((key) => !keys.includes(key)),
      pepper: { check: checkOf(secrets.keyPepper) },
      hash_key: { check: checkOf(secrets.hashKey) },
    },
    code: `lost-${hash("sha256", JSON.stringify([...expected]), "hex").slice(0, CODE_DIGITS)}`,
  };
}

async function hmacKeyFits(
  d: VerdictDeps,
  secret: Secret,
  found: RecordedSecret | undefined,
): Promise<boolean> {
  if (found === undefined || found.unproven !== undefined || found.check === checkOf(secret)) return true;
  // No row of a new store depends on a secret yet.
  return !await hasApiKeys(d.kv) && await isEmpty(d.kv) && await countActiveInstances(d) === 0;
}

export const hasApiKeys = async (kv: Kv): Promise<boolean> =>
  (await Array.fromAsync(kv.list({ prefix: controlKeys.apiKeysById() }, { limit: 1 }))).length > 0;
