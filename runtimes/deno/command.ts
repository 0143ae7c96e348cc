/** The command (`cli/`) on Deno. */
import { terminalPrompt } from "../../cli/confirm.ts";
import { runCommand } from "../../cli/run.ts";
import type { Launch } from "../../cli/launch.ts";
import { endProcess } from "./process.ts";
import { setVariables } from "./set_variables.ts";
import { files } from "./store/files.ts";

/** @param launch what the package's launcher found, or what the entry knows */
export function runOnDeno(args: readonly string[], launch?: Partial<Launch>): Promise<void> {
  return runCommand(args, {
    version: `Deno ${Deno.version.deno}`,
    environment(variables) {
      const { env } = setVariables(variables);
      return { env: () => env, storage: { files } };
    },
    host: async (variables) => (await import("./env_file_host.ts")).hostWith(variables, launch?.names),
    end: endProcess,
    ask: terminalPrompt(),
    invocation: launch?.invocation,
    assignments: launch?.assignments,
  });
}
