/** Whether a service with these settings would accept the store's secrets. */
import { inspectSecrets, type SecretsDeps } from "../../actors/accounts/secrets/store_secrets.ts";
import { failed, type Finding, ok } from "../../actors/doctor/finding.ts";
import type { Config } from "../../lib/settings/config.ts";

export async function checkSecrets(d: SecretsDeps, config: Config): Promise<Finding> {
  const { refusal } = await inspectSecrets(d, config);
  if (refusal !== null) return failed("secrets", refusal.problem, refusal.fix.join("\n    "));
  return ok("secrets", "they are the store's");
}
