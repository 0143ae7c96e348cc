/** Runs the command in a clone, where it is a task and not on the `PATH`. `task.mjs` names the npm script instead. */
import { runOnDeno } from "../runtimes/deno/command.ts";

export const runInClone = (args: readonly string[]): Promise<void> =>
  runOnDeno(args, Deno.env.get("PYLOTA_INVOCATION") || "deno task pylota-webhooks");
