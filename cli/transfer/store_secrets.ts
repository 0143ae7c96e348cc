/** The secrets that belong to a store which `pylota-webhooks` opens itself, found as its service would find them. */
import { inspectSecrets } from "../../actors/accounts/secrets/store_secrets.ts";
import { type SecretChecks, secretChecksOf } from "../../actors/accounts/secrets/secret_checks.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { type Secret, VARIABLES } from "../../lib/settings/config_vars.ts";
import { keepBeside, keptSecrets } from "../../lib/settings/local_secrets.ts";
import { isTrial } from "../../lib/store/live/recognise.ts";
import { schemaOfRows, storeKeys } from "../../lib/store/rows/store.ts";
import type { ProcessHost } from "../../service/host.ts";
import { type Line, Refused } from "../command.ts";
import { type Place, schemaOf } from "./places.ts";

const NEEDED = ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"] as const;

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
  const secrets = { masterKey, masterKeyNext, keyPepper, hashKey, firstKey: null, transferKey: null };
  if (role === "source") {
    // An environment that holds the target's secrets instead of the source's would pass every other check.
    const { wrong, refusal } = await inspectSecrets({ ...line.host, kv: place.kv }, {
      store: place.store,
      secrets,
    });
    if (wrong.includes("PM_MASTER_KEY")) {
      throw refused("its endpoints are not encrypted with this PM_MASTER_KEY");
    }
    if (refusal !== null) throw refused(refusal.problem);
  }
  return secretChecksOf(secrets);
}

/** Gives the target a trial's generated secrets. @returns whether it has any. @throws Refused */
export async function carrySecrets(from: Place, to: Place, { storage, env }: ProcessHost): Promise<boolean> {
  const recorded = schemaOfRows((await schemaOf(from.kv))!).environment, key = storeKeys.localSecrets();
  const secrets = isTrial(recorded, env()) ? await keptSecrets(from.store, from.kv, storage) : null;
  if (!to.can.file) {
    await (secrets === null ? to.kv.atomic().delete(key) : to.kv.atomic().set(key, secrets)).commit();
  } else if (secrets !== null && !await keepBeside(to.store, secrets, realRandom, storage)) {
    const message = `Cannot copy to ${to.store}: the secrets of another store lie beside it.`;
    throw new Refused("exists", message, "Name another file.");
  }
  return secrets !== null;
}
