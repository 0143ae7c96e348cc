/** Adds the variables of `--env-file` to Deno's environment. */
import process from "node:process";
import { addVariables, type Variables, warnReadTooLate } from "../../cli/env_file.ts";
import { ConfigError } from "../../lib/settings/config_error.ts";
import { readSettingFiles } from "../../lib/settings/setting_files.ts";
import { mayReadVariable, readEnv, TOKEN_NAMES } from "./environment.ts";
import { files } from "./store/files.ts";

const READ_AT_START = /^(OTEL_|DENO_(CERT|TLS_CA_STORE)$|NODE_EXTRA_CA_CERTS$|SSL_CERT_)/;

/** @returns all variables */
export function setVariables(variables: Variables): Variables {
  warnReadTooLate(Object.keys(variables).filter((name) => READ_AT_START.test(name)), "Deno");
  const permitted = Object.entries(variables).filter(([variable]) =>
    !READ_AT_START.test(variable) && mayReadVariable(variable)
  );
  addVariables(Object.fromEntries(permitted), process.env);
  const given = readEnv(), { env: read, faults } = readSettingFiles(given, TOKEN_NAMES, files);
  const env = { ...given, ...read }; // keeps `NAME_FILE`, which is read again when the token is refused
  if (faults.length > 0) throw new ConfigError(faults);
  for (const name of TOKEN_NAMES) if (env[name]) process.env[name] = env[name];
  return env;
}
