/** Deno's host with the variables of `--env-file`. */
import type { Variables } from "../../cli/env_file.ts";
import type { ProcessHost } from "../../service/host.ts";
import { isOnDeploy } from "./config.ts";
import { denoHost } from "./host.ts";
import { setVariables } from "./set_variables.ts";

export function hostWith(variables: Variables): ProcessHost {
  const env = setVariables(variables);
  return { ...denoHost({ onDeploy: isOnDeploy(env) }), env: () => env };
}
