/** The names of the command and its variables, and the former names that scripts still use (docs/reference/command-line.md). */

export const PROGRAM = "pylota-webhooks";
export const FORMER_PROGRAM = "pmail";

/** The current first word of a command, by its former one. */
export const FORMER_GROUPS: ReadonlyMap<string, string> = new Map([["webhooks", "endpoints"]]);

export const withCurrentGroup = (args: readonly string[]): string[] =>
  args.map((word, i) => i === 0 ? FORMER_GROUPS.get(word) ?? word : word);

/** The variables that name a service and hold the key for it. */
export interface ServiceVariables {
  url: string;
  key: string;
}

export const SERVICE_VARIABLES: ServiceVariables = { url: "PYLOTA_URL", key: "PYLOTA_KEY" };
export const FORMER_SERVICE_VARIABLES: ServiceVariables = { url: "PM_URL", key: "PM_API_KEY" };

/** A variable that may hold a user's secret. On Deno the command may read no other, and `PM_` is for settings. */
export const SECRET_VARIABLE = /^(PYLOTA|PMAIL)_\w+$/;

/** The variables that choose the service, the store or the database of a command. */
export const TARGET_VARIABLE = /^(PYLOTA_(URL|KEY)|PM_(URL|API_KEY|STORE|KV_PATH|OUTBOX))(_FILE)?$/;
