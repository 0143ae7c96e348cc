/** The secrets that belong to a store which `pmail` opens itself, found as its service would find them. */
import { type SecretChecks, secretChecksOf } from "../../actors/accounts/transfer/secret_checks.ts";
import { kidOf } from "../../lib/runtime/seal.ts";
import { type Secret, VARIABLES } from "../../lib/settings/config_vars.ts";
import { keptSecrets } from "../../lib/settings/local_secrets.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { type Line, Refused } from "../command.ts";
import type { Place } from "./places.ts";

const NEEDED = ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"] as const;
const SAMPLED_ENDPOINTS = 20;

/** @throws Refused when one is unknown or malformed */
export async function secretChecksFor(
  line: Line,
  place: Place,
  role: "source" | "target",
): Promise<SecretChecks> {
  const kept: Record<string, string> = await keptSecrets(place.store, place.kv, line.host.storage) ?? {};
  const refused = (why: string): Refused =>
    new Refused(
      "secrets",
      `Cannot check the secrets of ${place.shown}: ${why}.`,
      `Set ${NEEDED.join(", ")} for this command, as the source's service has them. They are not sent.`,
    );
  const secretOf = (name: typeof NEEDED[number] | "PM_MASTER_KEY_NEXT"): Secret | null => {
    const { data, error } = VARIABLES.shape[name].safeParse(line.env[name] || kept[name]);
    if (error !== undefined) throw refused(`${name} ${error.issues[0]!.message}`);
    return data ?? null;
  };
  const [masterKey, keyPepper, hashKey] = NEEDED.map(secretOf),
    masterKeyNext = secretOf("PM_MASTER_KEY_NEXT");
  if (!masterKey || !keyPepper || !hashKey) {
    throw refused(`not set: ${NEEDED.filter((name) => secretOf(name) === null).join(", ")}`);
  }
  if (role === "source" && !await sealsEndpoints(place, [masterKey, masterKeyNext])) {
    throw refused("its endpoints are not encrypted with this PM_MASTER_KEY");
  }
  return secretChecksOf({ masterKey, masterKeyNext, keyPepper, hashKey });
}

/** An environment that holds the target's secrets instead of the source's would pass every other check. */
async function sealsEndpoints({ kv }: Place, keys: readonly (Secret | null)[]): Promise<boolean> {
  const ids = keys.flatMap((key) => key === null ? [] : `.${kidOf(key.bytes)}.`);
  const rows = await Array.fromAsync(
    kv.list({ prefix: endpointKeys.endpoints() }, { limit: SAMPLED_ENDPOINTS, reverse: true }),
  );
  const sealed = rows.filter(({ value }) => value.deleted_at === null).map(({ value }) => value.secret_enc);
  return sealed.length === 0 || sealed.some((secret) => ids.some((id) => secret.includes(id)));
}
