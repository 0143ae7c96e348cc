/** The check of the store's secrets at the start, with its log lines. */
import { hash } from "node:crypto";
import { requireStoreSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import { secretChecksOf } from "../actors/accounts/secrets/secret_checks.ts";
import { removeGeneratedSecrets, revokeDevKeys } from "../actors/accounts/secrets/trial_remains.ts";
import { realIds } from "../lib/runtime/ports.ts";
import { makeCommitter } from "../lib/store/commit/committer.ts";
import { HOUR_MS } from "../lib/limits.ts";
import { countEndpoints } from "../actors/accounts/secrets/master_key.ts";
import type { Foundation } from "./wire_system.ts";

const CHECK_CACHED_MS = HOUR_MS;

/**
 * A platform that starts an instance every minute bills each read. There a passed check is cached in the schema row,
 * which every start reads anyway. A failure closes the store.
 * @throws WrongSecretsError
 */
export async function checkSecrets(foundation: Foundation): Promise<void> {
  const { host, config, opened, now, schema } = foundation, cached = schema.secretsChecked;
  const usesCache = !host.lifetime.backgroundTimers;
  const digest = hash("sha256", JSON.stringify([secretChecksOf(config.secrets), config.env]), "hex");
  if (usesCache && cached?.digest === digest && Math.abs(now() - cached.at) < CHECK_CACHED_MS) return;
  try {
    await checkAndLog(foundation);
    if (config.env === "production") await removeTrialRemains(foundation);
    if (usesCache) await schema.noteSecretsChecked(digest);
  } catch (error) {
    opened.kv.close();
    throw error;
  }
}

async function checkAndLog(foundation: Foundation): Promise<void> {
  const { host: { random, storage }, config, opened: { kv }, now, telemetry: { log } } = foundation;
  const { wrong, endpoints, record } = await requireStoreSecrets({ kv, now, random, storage }, config);
  for (const variable of wrong) log.warn("secret_replaced", { variable });
  // The verdict accepts endpoints whose key is known to be lost. They still receive nothing.
  const { unreadable } = record.lost_master_keys.length > 0
    ? await countEndpoints(kv, record.master_keys)
    : endpoints;
  if (unreadable > 0) {
    log.warn("endpoints_unreadable", { count: unreadable, reason: "doctor_lists_them" });
  }
}

async function removeTrialRemains(
  { host: { storage }, config, opened: { kv }, now, telemetry: { log } }: Foundation,
): Promise<void> {
  const d = { kv, now, storage, ids: realIds(now), committer: makeCommitter(kv, { maxInFlight: 1 }) };
  for (const key_id of await revokeDevKeys(d)) log.warn("dev_key_revoked", { key_id });
  if (await removeGeneratedSecrets(d, config)) log.info("generated_secrets_removed");
}
