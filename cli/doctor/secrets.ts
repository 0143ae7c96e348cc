/** Whether a service with these settings would accept the store's secrets. */
import { unprovenIn } from "../../actors/accounts/secrets/verdict.ts";
import { inspectSecrets, type SecretsDeps } from "../../actors/accounts/secrets/store_secrets.ts";
import { failed, type Finding, ok } from "../../actors/doctor/finding.ts";
import type { Config } from "../../lib/settings/config.ts";

export async function checkSecrets(d: SecretsDeps, config: Config): Promise<Finding> {
  const { refusal, record } = await inspectSecrets(d, config);
  if (refusal !== null) return failed("secrets", refusal.problem, refusal.fix.join("\n    "));
  const unproven = unprovenIn(record);
  return ok(
    "secrets",
    unproven.length === 0
      ? "they are the store's"
      : `none is known to be wrong; the rows of an earlier release cannot prove ${unproven.join(" or ")}`,
  );
}
