/** The check of the store's secrets at the start, with its log lines, and the later proof of an unproven pepper. */
import { provePepper, requireStoreSecrets } from "../actors/accounts/secrets/store_secrets.ts";
import type { BackgroundRunner } from "../lib/runtime/background/runner.ts";
import type { KeyRow } from "../lib/store/rows/control.ts";
import type { SecretsRecord } from "../lib/store/rows/store.ts";
import type { Foundation } from "./wire_system.ts";

/** A failure closes the store. @throws WrongSecretsError */
export async function checkSecrets(foundation: Foundation): Promise<SecretsRecord> {
  const { host: { random, storage }, config, opened: { kv }, now, telemetry: { log } } = foundation;
  const { wrong, endpoints, record } = await requireStoreSecrets({ kv, now, random, storage }, config)
    .catch((error) => {
      kv.close();
      throw error;
    });
  for (const variable of wrong) log.warn("secret_replaced", { variable });
  if (endpoints.unreadable > 0) {
    log.warn("endpoints_unreadable", { count: endpoints.unreadable, reason: "pmail_doctor_lists_them" });
  }
  return record;
}

/**
 * An API key of an earlier release that authenticates proves the pepper.
 * @returns what to call with each key that matched, or undefined when the pepper is proven already
 */
export function wirePepperProof(
  { config, opened: { kv } }: Foundation,
  { pepper: { unproven } }: SecretsRecord,
  background: BackgroundRunner,
): ((key: KeyRow) => void) | undefined {
  if (unproven === undefined) return undefined;
  let isProven = false;
  const task = background.task("pepper_proof", async () => {
    isProven ||= await provePepper(kv, config.secrets.keyPepper);
  });
  return ({ created_at }) => {
    if (!isProven && created_at < unproven.upgraded_at) void task.wake();
  };
}
