/** The command's entry on Deno: the compiled binary, and `deno task install`. */
import process from "node:process";
import { shellWord } from "../../cli/shell_word.ts";
import { runOnDeno } from "./command.ts";

// Without arguments the binary is the service: units and scripts start it so.
const args = Deno.build.standalone && Deno.args.length === 0 ? ["serve"] : Deno.args;
await runOnDeno(args, Deno.build.standalone ? shellWord(process.argv0) : undefined);
