/** `deno task pylota-webhooks`: the command (`cli/`) in a clone. */
import { runInClone } from "./run_in_clone.ts";

await runInClone(Deno.args);
