/** `deno task pylota-webhooks`: the command (`cli/`) in a clone. */
import { runOnDeno } from "../runtimes/deno/command.ts";

await runOnDeno(Deno.args);
