/** Deno's host with the variables of `--env-file`. */
import process from "node:process";
import { addVariables, type Variables, warnReadTooLate } from "../../cli/env_file.ts";
import { ConfigError } from "../../lib/settings/config.ts";
import { readSettingFiles } from "../../lib/settings/setting_files.ts";
import type { ProcessHost } from "../../service/host.ts";
import { isOnDeploy, mayReadVariable, readEnv, TOKEN_NAMES } from "./config.ts";
import { denoHost } from "./host.ts";
import { files } from "./store/files.ts";

const READ_AT_START = /^(OTEL_|DENO_(CERT|TLS_CA_STORE)$|NODE_EXTRA_CA_CERTS$|SSL_CERT_)/;

/** @param names `PM_*` variables that the package's launcher found */
export function hostWith(variables: Variables, names: readonly string[] = []): ProcessHost {
  warnReadTooLate(Object.keys(variables).filter((name) => READ_AT_START.test(name)), "Deno");
  const permitted = Object.entries(variables).filter(([variable]) =>
    !READ_AT_START.test(variable) && mayReadVariable(variable)
  );
  const added = addVariables(Object.fromEntries(permitted), process.env);
  const given = readEnv(), { env: read, faults } = readSettingFiles(given, TOKEN_NAMES, files);
  const env = { ...given, ...read }; // keeps `NAME_FILE`, which is read again when the token is refused
  if (faults.length > 0) throw new ConfigError(faults);
  for (const name of TOKEN_NAMES) if (env[name]) process.env[name] = env[name];
  const host = denoHost({ onDeploy: isOnDeploy(env) });
  // An unknown name in a file, or under the package's launcher, is refused as on Node.
  const strict = new Set([...added, ...names]);
  const toleratesName = (name: string): boolean => !strict.has(name) && host.toleratesName!(name);
  return { ...host, env: () => env, toleratesName };
}
