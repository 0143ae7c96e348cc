/** Removes from a production store what a trial has left in it: the generated secrets, and the key that `dev` has printed. */
import { driverIn } from "../../../lib/store/open_store.ts";
import type { Config } from "../../../lib/settings/config.ts";
import { devStatePath, secretsPath } from "../../../lib/settings/local_secrets.ts";
import { getValues } from "../../../lib/store/kv.ts";
import { controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { Storage } from "../../../lib/store/storage.ts";
import type { AuditedDeps } from "../../audit/write.ts";
import { type KeySpec, revokeKey } from "../keys/api_keys.ts";
import { ROLES } from "../keys/roles.ts";

/** No role lists `tenants:create`, so a person's key of the same name differs from it. */
export const DEV_KEY: KeySpec = {
  name: "development",
  level: "platform",
  permissions: [...ROLES.admin, "tenants:create"],
  expires_at: null,
};

const isDevKey = ({ name, permissions, created_by }: KeyRow): boolean =>
  name === DEV_KEY.name && permissions.includes("tenants:create") && permissions.includes("keys:manage") &&
  (created_by?.type ?? "command") === "command";

/** @returns the ids of the keys that it has revoked */
export async function revokeDevKeys(d: AuditedDeps): Promise<KeyRow["id"][]> {
  const listed = d.kv.list({ prefix: controlKeys.apiKeysOfScope("platform") });
  const keys = await getValues(d.kv, await Array.fromAsync(listed, ({ value }) => controlKeys.apiKey(value)));
  const ids = keys.flatMap((key) => key?.revoked_at === null && isDevKey(key) ? key.id : []);
  for (const id of ids) await revokeKey(d, id, null);
  return ids;
}

/**
 * Call it once the store has accepted the secrets of the settings.
 * @returns whether there were any
 */
export async function removeGeneratedSecrets(
  { kv, storage }: Pick<AuditedDeps, "kv"> & { storage: Storage },
  { store, readsGeneratedSecrets }: Config,
): Promise<boolean> {
  if (!driverIn(storage, store).can.file) {
    const { key, value } = await kv.get(storeKeys.localSecrets());
    return value !== null && (await kv.atomic().delete(key).commit()).ok;
  }
  const paths = [devStatePath(store), ...readsGeneratedSecrets ? [] : [secretsPath(store)]]
    .filter((path) => storage.files!.isFile(path));
  for (const path of paths) await storage.files!.remove(path);
  return paths.length > 0;
}
