/**
 * Rules of the settings that concern several variables, or what a variable means in production. They look at the
 * environment's text, so that a start is refused with all faults at once.
 */
import { keyModeOf, parseKey } from "../api_key_text.ts";
import { findDriver, type Storage, storeForms } from "../store/storage.ts";
import { NO_TLS_CHECK_NAME, PROXY_NAMES } from "./config_vars.ts";

/** Every fault, one line each. `env` holds the variables that are set. */
export const faultsBetween = (env: Record<string, string>, storage: Storage): string[] => [
  ...environmentFaults(env),
  ...storeFaults(env, storage),
  ...firstKeyFaults(env),
  ...productionFaults(env, storage),
  ...sameSecretFaults(env),
];

/** Variables that would send deliveries elsewhere than the guard judged, or to somebody else. */
function environmentFaults(env: Record<string, string>): string[] {
  const faults: string[] = [];
  if (env[NO_TLS_CHECK_NAME] !== undefined) {
    faults.push(`${NO_TLS_CHECK_NAME} must not be set: it switches off the check of certificates. Unset it.`);
  }
  if (env.PM_HTTP_TRANSPORT === "fetch") {
    if (env.PM_ALLOWED_NETWORKS !== undefined) {
      faults.push(
        "PM_ALLOWED_NETWORKS must not be set with PM_HTTP_TRANSPORT=fetch: that does not keep to the judged address. Unset one.",
      );
    }
    for (const name of PROXY_NAMES) {
      if (env[name] === undefined) continue;
      faults.push(
        `${name} must not be set with PM_HTTP_TRANSPORT=fetch: deliveries would go to the proxy. Unset it.`,
      );
    }
  }
  return faults;
}

/** Which store the environment names, and the variable that does. Up to 0.3.0 that was `PM_KV_PATH`. */
export function storeSetting(env: { PM_STORE?: string | undefined; PM_KV_PATH?: string | undefined }) {
  const name = env.PM_STORE || !env.PM_KV_PATH ? "PM_STORE" : "PM_KV_PATH";
  return { name, value: env[name] || undefined } as const;
}

/** The store's place must be one, and what opens it must be there. */
function storeFaults(env: Record<string, string>, storage: Storage): string[] {
  const { name, value: path } = storeSetting(env);
  if (path === undefined) return [];
  if (env.PM_KV_PATH !== undefined && env.PM_KV_PATH !== path) {
    return [
      "PM_KV_PATH must not name another store than PM_STORE, which is its new name. " +
      "Set PM_STORE to the right one, and unset PM_KV_PATH.",
    ];
  }
  const driver = findDriver(storage, path);
  if (driver === undefined) return [`${name} ${storeForms(storage)}`];
  const fault = driver.fault(path);
  if (fault !== null) return [`${name} ${fault}`];
  return (driver.needs ?? []).filter((name) => env[name] === undefined)
    .map((name) => `${name} must be set: the store at ${driver.show(path)} opens only with its token.`);
}

/** Only a key that `pmail` makes is long and random enough. Like every key it begins with the mode of PM_ENV. */
function firstKeyFaults({ PM_ENV = "local", PM_FIRST_KEY }: Record<string, string>): string[] {
  const mode = keyModeOf(PM_ENV);
  if (PM_FIRST_KEY === undefined || parseKey(PM_FIRST_KEY)?.mode === mode) return [];
  return [
    `PM_FIRST_KEY must look like pmk_${mode}_<16 characters>_<52 characters>; make one with: ` +
    `PM_ENV=${PM_ENV} pmail keys create --level platform --print`,
  ];
}

function productionFaults(env: Record<string, string>, storage: Storage): string[] {
  if (env.PM_ENV !== "production") return [];
  const faults: string[] = [];
  for (const name of ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"]) {
    if (env[name] === undefined) {
      faults.push(
        `${name} must be set in production: 32 bytes in base64; make one with: openssl rand -base64 32`,
      );
    }
  }
  if (env.PM_ALLOWED_TARGETS !== undefined) {
    faults.push(
      "PM_ALLOWED_TARGETS must not be set in production: it opens the guard. Unset it, or use PM_ENV=local.",
    );
  }
  if (env.PM_RETRY_SCALE !== undefined && Number(env.PM_RETRY_SCALE) !== 1) {
    faults.push("PM_RETRY_SCALE must not be set in production: it shortens the retry schedule. Unset it.");
  }
  const store = storeSetting(env),
    driver = store.value === undefined ? null : findDriver(storage, store.value);
  if (driver?.can.lasting === false) {
    faults.push(
      `${store.name} must not be ${driver.form} in production: a restart would lose everything. Name a file.`,
    );
  }
  return faults;
}

/** One key for two purposes is a mistake, and so is a rotation to the key in use. */
function sameSecretFaults(env: Record<string, string>): string[] {
  const names = ["PM_MASTER_KEY", "PM_MASTER_KEY_NEXT", "PM_KEY_PEPPER", "PM_HASH_KEY"];
  return names.flatMap((name, i) => {
    const twin = names.slice(0, i).find((other) => env[other] !== undefined && env[other] === env[name]);
    return twin
      ? [`${name} must not be the same as ${twin}; make another with: openssl rand -base64 32`]
      : [];
  });
}
