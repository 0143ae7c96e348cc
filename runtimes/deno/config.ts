/** The settings of a Deno process: the defaults on a machine and on Deno Deploy. */
import { type Hosting, type ParsedConfig, parseSettings } from "../../lib/settings/config.ts";
import { storage } from "./store/storage.ts";
import { DEPLOY_APP_NAME, DEPLOY_NAME, DEPLOY_ORG_NAME } from "./environment.ts";

type Env = Readonly<Record<string, string>>;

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
