/** The settings of a Deno process: its environment, and the defaults on a machine and on Deno Deploy. */
import { type Hosting, type ParsedConfig, parseSettings } from "../../lib/settings/config.ts";
import { NO_TLS_CHECK_NAME, PROXY_NAMES, VARIABLE_NAMES } from "../../lib/settings/config_vars.ts";
import { storage } from "./store/storage.ts";

type Env = Readonly<Record<string, string>>;

/** Set by Deno Deploy. There the store is the platform's own. */
const DEPLOY_NAME = "DENO_DEPLOYMENT_ID";
/** Set there, too: the app answers at `https://<app>.<organization>.deno.net`, whatever other domains it has. */
const DEPLOY_APP_NAME = "DENO_DEPLOY_APP_SLUG";
const DEPLOY_ORG_NAME = "DENO_DEPLOY_ORG_SLUG";

/** Every variable that is read: the list of the permission set in `deno.json`. */
export const ENV_NAMES: readonly string[] = [
  ...VARIABLE_NAMES,
  DEPLOY_NAME,
  DEPLOY_APP_NAME,
  DEPLOY_ORG_NAME,
  ...storage.drivers.flatMap(({ needs = [] }) => needs),
  NO_TLS_CHECK_NAME,
  ...PROXY_NAMES,
];

export interface DenoConfig extends ParsedConfig {
  readonly onDeploy: boolean;
}

export const isOnDeploy = (env: Env): boolean => Boolean(env[DEPLOY_NAME]);

export const hosting: Hosting = {
  storage,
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

/** With full `--allow-env` unknown `PM_*` names are seen, and refused. With a list of names they cannot be seen. */
export function readEnv(): Record<string, string> {
  if (Deno.permissions.querySync({ name: "env" }).state === "granted") return Deno.env.toObject();
  const env: Record<string, string> = {};
  for (const name of ENV_NAMES) {
    const text = Deno.env.get(name);
    if (text !== undefined) env[name] = text;
  }
  return env;
}
