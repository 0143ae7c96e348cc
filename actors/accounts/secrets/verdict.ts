/**
 * Decides whether a process has the secrets that its store was written with. It only reads.
 *
 * The store records a check value of its pepper and of its hash key. On a store of an earlier release the rows may
 * prove neither. The secret is then recorded as unproven, and no start is refused for having another one. It becomes
 * proven when an older API key authenticates (the pepper), or when a start has the same value a week later.
 */
import { hash } from "node:crypto";
import { DAY_MS } from "../../../lib/limits.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { kidOf, makeSealer } from "../../../lib/runtime/seal.ts";
import type { Secrets } from "../../../lib/settings/config.ts";
import type { LocalSecrets } from "../../../lib/settings/local_secrets.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { countActiveInstances } from "../../../lib/store/versions/live_instances.ts";
import type { RecordedSecret, SecretsRecord } from "../../../lib/store/rows/store.ts";
import { isEmpty } from "../../../lib/store/transfer/is_empty.ts";
import { checkOf } from "./secret_checks.ts";
import {
  type Evidence,
  hasApiKeys,
  hashKeyEvidence,
  newestPlatformKeys,
  pepperEvidence,
} from "./evidence.ts";
import { areMostReadable, countEndpoints, type EndpointCount, judgeMasterKeys } from "./master_key.ts";

export type SecretName = "PM_MASTER_KEY" | "PM_KEY_PEPPER" | "PM_HASH_KEY";

export const PROVEN_AFTER_MS = 7 * DAY_MS;
const CODE_DIGITS = 8;

export interface VerdictDeps {
  kv: Kv;
  now(): number;
  random: Pick<Random, "bytes">;
  /** The secrets that were generated outside production, and are kept with the store. */
  trialSecrets(): Promise<LocalSecrets | null>;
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

/** The secrets that the rows of an earlier release have not confirmed. */
export const unprovenIn = ({ pepper, hash_key }: SecretsRecord): string[] =>
  Object.entries({ PM_KEY_PEPPER: pepper, PM_HASH_KEY: hash_key }).flatMap(([name, { unproven }]) =>
    unproven ? name : []
  );

export async function judgeSecrets(
  d: VerdictDeps,
  secrets: Secrets,
  found: SecretsRecord | null,
): Promise<Verdict> {
  const keys = [secrets.masterKey, secrets.masterKeyNext].flatMap((key) => key ? kidOf(key.bytes) : []);
  const [endpoints, pepper, hashKey] = await Promise.all([
    judgeMasterKeys(d.kv, keys, found),
    judgeHmacKey(d, secrets, "keyPepper", found?.pepper),
    judgeHmacKey(d, secrets, "hashKey", found?.hash_key),
  ]);
  // Without endpoints any master key will do, unless a running instance is about to encrypt with another one.
  const differsFromInstances = found !== null && endpoints.total === 0 &&
    !keys.some((key) => found.master_keys.includes(key)) && await countActiveInstances(d) > 0;
  const expected = new Map<SecretName, unknown>();
  if (!endpoints.fits) expected.set("PM_MASTER_KEY", endpoints.missingKeys);
  if (differsFromInstances) expected.set("PM_MASTER_KEY", found.master_keys);
  if (!pepper.fits) expected.set("PM_KEY_PEPPER", found?.pepper);
  if (!hashKey.fits) expected.set("PM_HASH_KEY", found?.hash_key);
  const lost = [...found?.lost_master_keys ?? [], ...endpoints.missingKeys];
  return {
    wrong: [...expected.keys()],
    endpoints,
    record: {
      master_keys: keys,
      lost_master_keys: lost.filter((key) => !keys.includes(key)),
      pepper: pepper.recorded,
      hash_key: hashKey.recorded,
    },
    code: `lost-${hash("sha256", JSON.stringify([...expected]), "hex").slice(0, CODE_DIGITS)}`,
  };
}

async function judgeHmacKey(
  d: VerdictDeps,
  secrets: Secrets,
  which: "keyPepper" | "hashKey",
  found: RecordedSecret | undefined,
): Promise<{ fits: boolean; recorded: RecordedSecret }> {
  const check = checkOf(secrets[which]), now = d.now();
  if (found?.check === check) {
    const isProven = found.unproven === undefined || now - found.unproven.since >= PROVEN_AFTER_MS;
    return { fits: true, recorded: isProven ? { check } : found };
  }
  if (found !== undefined && found.unproven === undefined) {
    return { fits: await isNewStore(d.kv) && await countActiveInstances(d) === 0, recorded: { check } };
  }
  const upgradedAt = found?.unproven?.upgraded_at ?? now;
  const evidence = await isNewStore(d.kv) ? "right" : await evidenceOf(d, secrets, which, upgradedAt);
  return evidence === "none"
    ? { fits: true, recorded: { check, unproven: { since: now, upgraded_at: upgradedAt } } }
    : { fits: evidence === "right", recorded: { check } };
}

/** Whether no row depends on a secret yet. */
const isNewStore = async (kv: Kv): Promise<boolean> => !await hasApiKeys(kv) && await isEmpty(kv);

async function evidenceOf(
  d: VerdictDeps,
  secrets: Secrets,
  which: "keyPepper" | "hashKey",
  upgradedAt: number,
): Promise<Evidence> {
  const sealer = makeSealer(secrets.masterKey.bytes, secrets.masterKeyNext?.bytes ?? null, d.random);
  const ofRows = which === "keyPepper"
    ? await pepperEvidence(d.kv, secrets, upgradedAt)
    : await hashKeyEvidence(d.kv, secrets, sealer, upgradedAt);
  const trial = ofRows === "none" ? await d.trialSecrets() : null;
  if (trial === null) return ofRows;
  // A store may have left its trial's secrets behind long ago. Its endpoints show that.
  const endpoints = await countEndpoints(d.kv, [kidOf(trial.masterKey.bytes)]);
  if (!areMostReadable(endpoints)) return "none";
  const mayHaveChanged = which === "keyPepper" && trial.hashKey.equals(secrets.hashKey) &&
    (await newestPlatformKeys(d.kv)).length > 1;
  if (mayHaveChanged) return "none";
  if (!trial[which].equals(secrets[which])) return "wrong";
  return endpoints.total > 0 ? "right" : "none";
}
