/** The command (`cli/`) on Deno. */
import { terminalPrompt } from "../../cli/confirm.ts";
import { runCommand } from "../../cli/run.ts";
import { endProcess } from "./process.ts";
import { setVariables } from "./set_variables.ts";
import { files } from "./store/files.ts";

/** @param invocation what the user types to start the command. Default: its name. */
export function runOnDeno(args: readonly string[], invocation?: string): Promise<void> {
  return runCommand(args, {
    version: `Deno ${Deno.version.deno}`,
    environment(variables) {
      const env = setVariables(variables);
      return { env: () => env, storage: { files } };
    },
    host: async (variables) => (await import("./env_file_host.ts")).hostWith(variables),
    end: endProcess,
    ask: terminalPrompt(),
    invocation,
  });
}
