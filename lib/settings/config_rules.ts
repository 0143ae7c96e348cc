/**
 * Rules of the settings that concern several variables, or what a variable means in production. They look at the
 * environment's text, so that a start is refused with all faults at once.
 */
import { keyModeOf, parseKey } from "../api_key_text.ts";
import { findDriver, type Storage } from "../store/storage.ts";
import { artifactIn } from "./clean_text.ts";
import { NO_TLS_CHECK_NAME, PROXY_NAMES } from "./known_variables.ts";
import { secretsPath } from "./local_secrets.ts";

/** Every fault, one line each. `env` holds the variables that are set. `store` is undefined if it is malformed. */
export const faultsBetween = (
  env: Record<string, string>,
  storage: Storage,
  store: string | undefined,
): string[] => [
  ...environmentFaults(env),
  ...firstKeyFaults(env),
  ...jwtSecretFaults(env),
  ...missingSecretFaults(env, storage, store),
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
        "PM_ALLOWED_NETWORKS must not be set with PM_HTTP_TRANSPORT=fetch: that does not pin the checked address. Unset one.",
      );
    }
    if (env.PM_EGRESS_PROXY !== undefined) {
      faults.push(
        "PM_EGRESS_PROXY must not be set with PM_HTTP_TRANSPORT=fetch: deliveries would bypass the proxy. Unset one.",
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

/** Only a key that `pylota-webhooks` makes is long and random enough. Like every key it begins with the mode of PM_ENV. */
function firstKeyFaults({ PM_ENV = "local", PM_FIRST_KEY }: Record<string, string>): string[] {
  const mode = keyModeOf(PM_ENV);
  if (PM_FIRST_KEY === undefined || parseKey(PM_FIRST_KEY)?.mode === mode) return [];
  const artifact = artifactIn(PM_FIRST_KEY);
  if (artifact !== null) return [`PM_FIRST_KEY ${artifact}.`];
  return [
    `PM_FIRST_KEY must look like pmk_${mode}_<16 characters>_<52 characters>; generate one with: ` +
    `PM_ENV=${PM_ENV} pylota-webhooks keys create --level platform --print`,
  ];
}

const MIN_JWT_SECRET_CHARS = 16;

/** One token is enough to guess a short secret offline, and the secret reaches every tenant. */
function jwtSecretFaults({ PM_ENV, PM_SVIX_JWT_SECRET: secret }: Record<string, string>): string[] {
  if (PM_ENV !== "production" || secret === undefined || secret.length >= MIN_JWT_SECRET_CHARS) return [];
  return [
    `PM_SVIX_JWT_SECRET must have at least ${MIN_JWT_SECRET_CHARS} characters in production; ` +
    "generate one with: openssl rand -hex 32",
  ];
}

function missingSecretFaults(
  env: Record<string, string>,
  storage: Storage,
  store: string | undefined,
): string[] {
  if (env.PM_ENV !== "production") return [];
  return ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"].filter((name) => env[name] === undefined)
    .map((name) => `${name} must be set in production: ${whereSecretsAre(storage, store)}`);
}

/** A new secret suits only a new store. The store is not open yet, so only files show whether it is new. */
function whereSecretsAre(storage: Storage, store: string | undefined): string {
  const { files } = storage, generate = "generate one with: openssl rand -base64 32";
  const isFile = store !== undefined && findDriver(storage, store)?.can.file === true;
  if (isFile && files?.isFile(secretsPath(store))) {
    return `this store's value is in ${
      secretsPath(store)
    }. Print it as a setting with: pylota-webhooks secrets export`;
  }
  if (isFile && !files?.isFile(store)) return `32 bytes in base64; ${generate}`;
  const ofTrial = isFile || files === null ? "" : " (after a trial: pylota-webhooks secrets export)";
  return `a store in use needs the value it ran with${ofTrial}. For a new store, ${generate}`;
}

function productionFaults(env: Record<string, string>, storage: Storage): string[] {
  if (env.PM_ENV !== "production") return [];
  const faults: string[] = [];
  if (env.PM_ALLOWED_TARGETS !== undefined) {
    faults.push(
      "PM_ALLOWED_TARGETS must not be set in production: it opens the guard. Unset it, or use PM_ENV=local. PM_INTERNAL_TARGETS lists internal receivers in production.",
    );
  }
  if (env.PM_RETRY_SCALE !== undefined && Number(env.PM_RETRY_SCALE) !== 1) {
    faults.push(
      "PM_RETRY_SCALE must not be set in production: it shortens the retry schedule. Unset it. PM_RETRY_SCHEDULE sets other delays.",
    );
  }
  const driver = env.PM_STORE ? findDriver(storage, env.PM_STORE.trim()) : null;
  if (driver?.can.lasting === false) {
    faults.push(
      `PM_STORE must not be ${driver.form} in production: a restart would lose everything. Name a file.`,
    );
  }
  return faults;
}

/** One key for two purposes is a mistake, and so is a rotation to the key in use. */
function sameSecretFaults(env: Record<string, string>): string[] {
  const names = ["PM_MASTER_KEY", "PM_MASTER_KEY_NEXT", "PM_KEY_PEPPER", "PM_HASH_KEY", "PM_TRANSFER_KEY"];
  return names.flatMap((name, i) => {
    const twin = names.slice(0, i).find((other) => env[other] !== undefined && env[other] === env[name]);
    return twin
      ? [`${name} must not be the same as ${twin}; generate another with: openssl rand -base64 32`]
      : [];
  });
}
