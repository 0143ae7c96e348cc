/** Reads the variables of a Deno process, within its permissions. It loads no store and no schema. */
import { NO_TLS_CHECK_NAME, PROXY_NAMES, VARIABLE_NAMES } from "../../lib/settings/known_variables.ts";
import { FILE_SETTINGS, fileVariableOf } from "../../lib/settings/setting_files.ts";

export const KV_TOKEN_NAME = "DENO_KV_ACCESS_TOKEN";

/** Set by Deno Deploy. There the store is the platform's own. */
export const DEPLOY_NAME = "DENO_DEPLOYMENT_ID";

/** Set there, too: the app answers at `https://<app>.<organization>.deno.net`, whatever other domains it has. */
export const DEPLOY_APP_NAME = "DENO_DEPLOY_APP_SLUG";

export const DEPLOY_ORG_NAME = "DENO_DEPLOY_ORG_SLUG";

/** The tokens of stores, which the runtime reads from the environment itself. */
export const TOKEN_NAMES: readonly string[] = [KV_TOKEN_NAME];

/** A permission that lists the variables of an earlier release lacks these, and must keep working. */
const OPTIONAL_NAMES: readonly string[] = [
  ...[...FILE_SETTINGS, ...TOKEN_NAMES].map(fileVariableOf),
  "PM_REPLACE_SECRETS",
  "PM_DELIVERIES",
  "PYLOTA_URL",
  "PYLOTA_KEY",
];

export const mayReadVariable = (variable: string): boolean =>
  Deno.permissions.querySync({ name: "env", variable }).state === "granted";

/** Every variable that is read: the list of the permission set in `deno.json`. */
export const ENV_NAMES: readonly string[] = [
  ...VARIABLE_NAMES,
  DEPLOY_NAME,
  DEPLOY_APP_NAME,
  DEPLOY_ORG_NAME,
  ...TOKEN_NAMES,
  ...OPTIONAL_NAMES,
  NO_TLS_CHECK_NAME,
  ...PROXY_NAMES,
];

export const envPermission = (): Deno.PermissionState => Deno.permissions.querySync({ name: "env" }).state;

/**
 * The variables that this process may read. Under a narrow permission Deno lists them only with `--ignore-env`, as the
 * tasks have it. Without that, only the known names are found.
 */
export function readEnv(): Record<string, string> {
  const env = envPermission() === "prompt" ? {} : listEnv();
  // Also finds a name in another case, where the system ignores case.
  for (const name of ENV_NAMES) {
    if (OPTIONAL_NAMES.includes(name) && !mayReadVariable(name)) continue;
    const text = Deno.env.get(name);
    if (text !== undefined) env[name] = text;
  }
  return env;
}

function listEnv(): Record<string, string> {
  try {
    return Deno.env.toObject();
  } catch (error) {
    if (error instanceof Deno.errors.NotCapable) return {};
    throw error;
  }
}
