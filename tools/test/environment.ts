/** Keeps the settings that a developer has exported for their own service away from the tests. */
import process from "node:process";

/** The service also notices its variables in lower case, which it reports as misspelt. */
const SETTING = /^(PM_|PYLOTA_|OTEL_|DENO_DEPLOY|DENO_KV_)/i;

/**
 * This process's environment without the settings of the service, its command and its clients. The other variables
 * stay, because they locate programs, caches and the package registry.
 */
export function envWithoutSettings(): Record<string, string> {
  const variables = Object.entries(process.env as Record<string, string>);
  return Object.fromEntries(variables.filter(([name]) => !SETTING.test(name)));
}
