/** `deno task dev`: the command `dev` in a clone. */
import { runOnDeno } from "../runtimes/deno/command.ts";

await runOnDeno(["dev", ...Deno.args]);
