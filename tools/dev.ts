/** `deno task dev`: the command `dev` in a clone. */
import { runInClone } from "./run_in_clone.ts";

await runInClone(["dev", ...Deno.args]);
