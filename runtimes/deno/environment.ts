/** Reads the variables of a Deno process, within its permissions. It loads no store and no schema. */
import { ConfigError } from "../../lib/settings/config_error.ts";

export const KV_TOKEN_NAME = "DENO_KV_ACCESS_TOKEN";

/** Set by Deno Deploy. There the store is the platform's own. */
export const DEPLOY_NAME = "DENO_DEPLOYMENT_ID";

/** Set there, too: the app answers at `https://<app>.<organization>.deno.net`, whatever other domains it has. */
export const DEPLOY_APP_NAME = "DENO_DEPLOY_APP_SLUG";

export const DEPLOY_ORG_NAME = "DENO_DEPLOY_ORG_SLUG";

/** The tokens of stores, which the runtime reads from the environment itself. */
export const TOKEN_NAMES: readonly string[] = [KV_TOKEN_NAME];

export const mayReadVariable = (variable: string): boolean =>
  Deno.permissions.querySync({ name: "env", variable }).state === "granted";

/**
 * The variables that this process may read. Under a narrow permission Deno lists them only with `--ignore-env`, as the
 * tasks have it. Asking for each known name instead would miss a wrong one, and start the service on the default store.
 * @throws ConfigError
 */
export function readEnv(): Record<string, string> {
  try {
    return Deno.env.toObject();
  } catch (error) {
    if (!(error instanceof Deno.errors.NotCapable)) throw error;
    throw new ConfigError([
      "Deno's permissions do not allow listing the environment. Run with -P=service, or add --ignore-env to --allow-env.",
    ]);
  }
}
