/** The command (`cli/`) on Deno. */
import type { Variables } from "../../cli/env_file.ts";
import { runCommand } from "../../cli/run.ts";
import { hostWith } from "./env_file_host.ts";
import { endProcess } from "./process.ts";

/** @param names `PM_*` variables that the launcher found */
export function runOnDeno(args: readonly string[], names: readonly string[] = []): Promise<void> {
  const host = (variables: Variables) => hostWith(variables, names);
  return runCommand(args, { version: `Deno ${Deno.version.deno}`, host, end: endProcess });
}
