/** The settings of a Deno process: its environment, and the defaults on a machine and on Deno Deploy. */
import { type Hosting, type ParsedConfig, parseSettings } from "../../lib/settings/config.ts";
import { NO_TLS_CHECK_NAME, PROXY_NAMES, VARIABLE_NAMES } from "../../lib/settings/config_vars.ts";
import { FILE_SETTINGS, fileVariableOf } from "../../lib/settings/setting_files.ts";
import { storage } from "./store/storage.ts";

type Env = Readonly<Record<string, string>>;

/** Set by Deno Deploy. There the store is the platform's own. */
const DEPLOY_NAME = "DENO_DEPLOYMENT_ID";
/** Set there, too: the app answers at `https://<app>.<organization>.deno.net`, whatever other domains it has. */
const DEPLOY_APP_NAME = "DENO_DEPLOY_APP_SLUG";
const DEPLOY_ORG_NAME = "DENO_DEPLOY_ORG_SLUG";

/** The tokens of stores, which the runtime reads from the environment itself. */
export const TOKEN_NAMES: readonly string[] = storage.drivers.flatMap(({ needs = [] }) => needs);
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

export interface DenoConfig extends ParsedConfig {
  readonly onDeploy: boolean;
}

export const isOnDeploy = (env: Env): boolean => Boolean(env[DEPLOY_NAME]);

const envPermission = (): Deno.PermissionState => Deno.permissions.querySync({ name: "env" }).state;

export const hosting: Hosting = {
  storage,
  // Up to 0.5.0 a narrow permission hid unknown names, so another program's must not stop such a start now.
  toleratesName: () => envPermission() !== "granted",
  defaults(env) {
    const { [DEPLOY_APP_NAME]: app, [DEPLOY_ORG_NAME]: org } = env;
    const apiHost = app && org ? `${app}.${org}.deno.net` : null;
    return isOnDeploy(env)
      ? { store: "platform", host: "0.0.0.0", apiHost }
      : { store: "./data/pm.db", host: "127.0.0.1", apiHost };
  },
};

/** Settings from the environment's text. An empty value counts as not set. @throws ConfigError */
export const parseConfig = (env: Env): DenoConfig =>
  Object.freeze({ ...parseSettings(env, hosting), onDeploy: isOnDeploy(env) });

/** The settings of this process. @throws ConfigError */
export const loadConfig = (): DenoConfig => parseConfig(readEnv());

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
