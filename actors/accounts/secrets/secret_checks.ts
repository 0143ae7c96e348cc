/**
 * Key check values: they show whether two services have the same secrets, and nothing about the secrets themselves.
 * Each is an HMAC of a fixed text under a random 256-bit key. Pure.
 */
import { createHmac } from "node:crypto";
import * as z from "zod";
import { ApiError } from "../../../lib/errors.ts";
import type { Secret, Secrets } from "../../../lib/settings/config.ts";

const check = z.string().max(64);
export const secretChecks = z.strictObject({
  PM_MASTER_KEY: check,
  PM_MASTER_KEY_NEXT: check.nullable(),
  PM_KEY_PEPPER: check,
  PM_HASH_KEY: check,
});
export type SecretChecks = z.infer<typeof secretChecks>;

/** The secrets that a store's rows depend on. */
export type StoreSecrets = Pick<Secrets, "masterKey" | "masterKeyNext" | "keyPepper" | "hashKey">;

export const checkOf = ({ bytes }: Secret): string =>
  createHmac("sha256", bytes).update("key check value of a store transfer").digest("hex").slice(0, 32);

export const secretChecksOf = (secrets: StoreSecrets): SecretChecks => ({
  PM_MASTER_KEY: checkOf(secrets.masterKey),
  PM_MASTER_KEY_NEXT: secrets.masterKeyNext && checkOf(secrets.masterKeyNext),
  PM_KEY_PEPPER: checkOf(secrets.keyPepper),
  PM_HASH_KEY: checkOf(secrets.hashKey),
});

/** During a rotation, rows are sealed under either master key. @throws ApiError 409 that names what to set */
export function requireSameSecrets(source: SecretChecks, target: SecretChecks): void {
  const masterKeys = [target.PM_MASTER_KEY, target.PM_MASTER_KEY_NEXT];
  const variables = secretChecks.keyof().options.filter((name) =>
    source[name] !== null &&
    (name.startsWith("PM_MASTER_KEY") ? !masterKeys.includes(source[name]) : source[name] !== target[name])
  );
  if (variables.length === 0) return;
  throw new ApiError(
    "invalid_state",
    `Cannot import: the source and the target differ in ${variables.join(", ")}.`,
    "Give the target the source's values, and run the copy again. Secrets are never copied over the API.",
    { variables },
  );
}
