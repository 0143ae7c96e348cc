/** The check of the store's secrets at the start, with its log lines, and the later proof of an unproven pepper. */
import { hash } from "node:crypto";
import { provePepper, requireStoreSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import { secretChecksOf } from "../actors/accounts/secrets/secret_checks.ts";
import { HOUR_MS } from "../lib/limits.ts";
import { countEndpoints } from "../actors/accounts/secrets/master_key.ts";
import { unprovenIn } from "../actors/accounts/secrets/verdict.ts";
import type { BackgroundRunner } from "../lib/runtime/background/runner.ts";
import type { KeyRow } from "../lib/store/rows/control.ts";
import type { SecretsRecord } from "../lib/store/rows/store.ts";
import type { Foundation } from "./wire_system.ts";

const CHECK_CACHED_MS = HOUR_MS;

/**
 * A platform that starts an instance every minute bills each read. There a passed check is cached in the schema row,
 * which every start reads anyway. A failure closes the store.
 * @returns null when the cached check was used
 * @throws WrongSecretsError
 */
export async function checkSecrets(foundation: Foundation): Promise<SecretsRecord | null> {
  const { host, config, opened, now, schema } = foundation, cached = schema.secretsChecked;
  const usesCache = !host.lifetime.backgroundTimers;
  const digest = hash("sha256", JSON.stringify(secretChecksOf(config.secrets)), "hex");
  if (usesCache && cached?.digest === digest && Math.abs(now() - cached.at) < CHECK_CACHED_MS) return null;
  try {
    const record = await checkAndLog(foundation);
    if (usesCache && record.pepper.unproven === undefined) await schema.noteSecretsChecked(digest);
    return record;
  } catch (error) {
    opened.kv.close();
    throw error;
  }
}

async function checkAndLog(foundation: Foundation): Promise<SecretsRecord> {
  const { host: { random, storage }, config, opened: { kv }, now, telemetry: { log } } = foundation;
  const { wrong, endpoints, record } = await requireStoreSecrets({ kv, now, random, storage }, config);
  for (const variable of wrong) log.warn("secret_replaced", { variable });
  for (const variable of unprovenIn(record)) {
    log.warn("secret_unverified", { variable, reason: "keep_the_value_of_the_earlier_release" });
  }
  // The verdict accepts endpoints whose key is known to be lost. They still receive nothing.
  const { unreadable } = record.lost_master_keys.length > 0
    ? await countEndpoints(kv, record.master_keys)
    : endpoints;
  if (unreadable > 0) {
    log.warn("endpoints_unreadable", { count: unreadable, reason: "doctor_lists_them" });
  }
  return record;
}

/**
 * An API key of an earlier release that authenticates proves the pepper.
 * @returns what to call with each key that matched, or undefined when the pepper is proven already
 */
export function wirePepperProof(
  { config, opened: { kv } }: Foundation,
  record: SecretsRecord | null,
  background: BackgroundRunner,
): ((key: KeyRow) => void) | undefined {
  const unproven = record?.pepper.unproven;
  if (unproven === undefined) return undefined;
  let isProven = false;
  const task = background.task("pepper_proof", async () => {
    isProven ||= await provePepper(kv, config.secrets.keyPepper);
  });
  return ({ created_at }) => {
    if (!isProven && created_at < unproven.upgraded_at) void task.wake();
  };
}
