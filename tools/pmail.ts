/** `deno task pmail`: the command (`cli/`) in a clone. */
import { runOnDeno } from "../runtimes/deno/command.ts";

await runOnDeno("pmail", Deno.args);
