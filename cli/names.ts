/** The names of the command and its variables. */

export const PROGRAM = "pylota-webhooks";
/** The package's second name for the command, which the specification uses. */
export const SHORT_PROGRAM = "pmail";

/** A variable that may hold a user's secret. On Deno the command may read no other, and `PM_` is for settings. */
export const SECRET_VARIABLE = /^PYLOTA_\w+$/;

/** The variables that choose the service, the store or the database of a command. */
export const TARGET_VARIABLE = /^(PYLOTA_(URL|KEY)|PM_(STORE|OUTBOX))(_FILE)?$/;
