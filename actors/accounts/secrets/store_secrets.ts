/** Keeps a process with the wrong secrets off a store, and keeps the store's record of its secrets current. */
import { isDeepStrictEqual } from "node:util";
import { invariant } from "../../../lib/errors.ts";
import { type Random, realIds } from "../../../lib/runtime/ports.ts";
import { completeConfig, type Config, type ParsedConfig } from "../../../lib/settings/config.ts";
import {
  keptSecrets,
  type LocalSecrets,
  LocalSecretsError,
  secretsOfRow,
  secretsPath,
} from "../../../lib/settings/local_secrets.ts";
import { writeAll } from "../../../lib/store/commit/commit_batch.ts";
import { driverIn } from "../../../lib/store/open_store.ts";
import { type SecretsRecord, storeKeys } from "../../../lib/store/rows/store.ts";
import type { Storage } from "../../../lib/store/storage.ts";
import { auditWrites } from "../../audit/write.ts";
import { countEndpoints } from "./master_key.ts";
import { WrongSecretsError } from "./refusal.ts";
import { hasApiKeys, judgeSecrets, type Verdict, type VerdictDeps } from "./verdict.ts";

export interface SecretsDeps extends VerdictDeps {
  random: Pick<Random, "bytes">;
  storage: Storage;
}

type Given = Pick<Config, "store" | "secrets">;

/** A commit fails only when another process has just written the record. */
const MAX_COMMITS = 20;

/**
 * `completeConfig`, except that no new secrets file is put beside a store whose rows need other secrets.
 * @throws LocalSecretsError
 */
export async function findSecrets(
  { kv, random, storage }: SecretsDeps,
  parsed: ParsedConfig,
): Promise<Config> {
  const { masterKey, keyPepper, hashKey } = parsed.secrets, path = secretsPath(parsed.store);
  const isMissing = (): boolean => driverIn(storage, parsed.store).can.file && !storage.files?.isFile(path);
  if (isMissing()) {
    const isNeeded = (!keyPepper || !hashKey) && await hasApiKeys(kv) ||
      !masterKey && (await countEndpoints(kv, [])).unreadable > 0;
    // A process that started at the same time may have created the file, and then those rows.
    if (isNeeded && isMissing()) throw new LocalSecretsError(path, "there are none, and the store is in use");
  }
  return await completeConfig(parsed, kv, random, storage);
}

/** Writes nothing. `refusal` is null when the secrets are the store's. */
export async function inspectSecrets(
  d: SecretsDeps,
  given: Given,
): Promise<Verdict & { refusal: WrongSecretsError | null }> {
  const { value: found } = await d.kv.get(storeKeys.secretsRecord());
  const verdict = await judgeSecrets(d, given.secrets, found);
  return {
    ...verdict,
    refusal: verdict.wrong.length === 0 ? null : await refusalOf(d, given, found, verdict),
  };
}

/**
 * Records the secrets as the store's, if they are or if `PM_REPLACE_SECRETS` allows it.
 * @returns a verdict whose `wrong` lists the secrets that were replaced
 * @throws WrongSecretsError
 */
export async function requireStoreSecrets(d: SecretsDeps, config: Config): Promise<Verdict> {
  const key = storeKeys.secretsRecord();
  for (let commits = 0;; commits++) {
    invariant(commits < MAX_COMMITS, "processes that start together agree on the record of secrets");
    const { value: found, versionstamp } = await d.kv.get(key);
    const verdict = await judgeSecrets(d, config.secrets, found), { wrong, record, code } = verdict;
    if (wrong.length > 0 && config.replaceSecrets !== code) throw await refusalOf(d, config, found, verdict);
    if (isDeepStrictEqual(found, record)) return verdict;
    const operation = d.kv.atomic().check({ key, versionstamp }).set(key, record);
    if (wrong.length > 0) {
      const entry = {
        action: "secrets.replaced",
        by: null,
        tenant: null,
        partner: null,
        subject: wrong.join(" "),
      };
      writeAll(operation, auditWrites({ now: d.now, ids: realIds(d.now) }, entry));
    }
    if ((await operation.commit()).ok) return verdict;
  }
}

/** A damaged file tells nothing, and must not stop a service that has its secrets from the settings. */
async function trialSecretsOf({ kv, storage }: SecretsDeps, store: string): Promise<LocalSecrets | null> {
  try {
    const row = await keptSecrets(store, kv, storage);
    return row && secretsOfRow(row);
  } catch (error) {
    if (driverIn(storage, store).can.file) return null;
    throw error;
  }
}

/** It names the trial's secrets only where they would be accepted. */
async function refusalOf(
  d: SecretsDeps,
  { store, secrets }: Given,
  found: SecretsRecord | null,
  verdict: Verdict,
): Promise<WrongSecretsError> {
  const trial = await trialSecretsOf(d, store);
  const ofTrial = trial && await judgeSecrets(d, { ...secrets, ...trial }, found);
  const kept = verdict.wrong.filter((name) => ofTrial?.wrong.includes(name) === false);
  const place = driverIn(d.storage, store).can.file ? secretsPath(store) : "The store itself";
  const how = d.storage.files === null
    ? "They apply outside production, while these settings are not set."
    : "Print them as settings with: pylota-webhooks secrets export";
  return new WrongSecretsError(
    verdict,
    kept.length === 0
      ? "Set the values that the store's service last ran with, or check that this is the right store."
      : `${place} has the right values of ${kept.join(", ")}. ${how}`,
  );
}
