/** Deno's host with the variables of `--env-file`. */
import type { Variables } from "../../cli/env_file.ts";
import type { ProcessHost } from "../../service/host.ts";
import { isOnDeploy } from "./config.ts";
import { denoHost } from "./host.ts";
import { setVariables } from "./set_variables.ts";

/** @param names `PM_*` variables that the package's launcher found */
export function hostWith(variables: Variables, names: readonly string[] = []): ProcessHost {
  const { env, added } = setVariables(variables);
  const host = denoHost({ onDeploy: isOnDeploy(env) });
  // An unknown name in a file, or under the package's launcher, is refused as on Node.
  const strict = new Set([...added, ...names]);
  const toleratesName = (name: string): boolean => !strict.has(name) && host.toleratesName!(name);
  return { ...host, env: () => env, toleratesName };
}
