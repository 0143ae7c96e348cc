/** Authenticates a route that `outlastsStore`: while the store cannot be read, a key's last known row counts. */
import type { KeyCache } from "../../actors/accounts/key_cache.ts";
import { ApiError } from "../../lib/errors.ts";
import { storeFault } from "../../lib/store/faults/store_fault.ts";
import type { Services } from "./services.ts";

/** The secret, the expiry and the permissions are checked against that row as usual. */
export function withLastKnownKeys(services: Services): Services {
  const { keyCache, away } = services;
  const get: KeyCache["get"] = (lookup) =>
    away.unless("read", () => keyCache.get(lookup), { failFast: true }).catch((error: unknown) => {
      const isOutage = error instanceof ApiError || storeFault(error) !== null;
      return (isOutage ? keyCache.lastKnown(lookup) : null) ?? Promise.reject(error);
    });
  return { ...services, keyCache: { ...keyCache, get } };
}
