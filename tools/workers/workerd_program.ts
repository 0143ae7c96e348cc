/**
 * Finds `workerd`, Cloudflare's runtime, and downloads it at the first use. It is pinned in `workerd.json`, apart
 * from the project's own lock file, so that nobody who runs the service on Deno downloads it.
 */
import { fileURLToPath } from "node:url";

const CONFIG = fileURLToPath(new URL("./workerd.json", import.meta.url));
/** The package exports the path of its program. */
const PRINT_PATH = 'import workerd from "workerd"; console.log(workerd.default ?? workerd)';

let program: string | undefined;

/** The path of the program. Blocks while it is downloaded. */
export function workerdProgram(): string {
  if (program !== undefined) return program;
  const { success, stdout, stderr } = new Deno.Command(Deno.execPath(), {
    args: ["eval", "--quiet", "--config", CONFIG, PRINT_PATH],
    env: { NO_COLOR: "1", DENO_NO_UPDATE_CHECK: "1" },
  }).outputSync();
  const decoder = new TextDecoder();
  if (!success) throw new Error(`Cannot download workerd from npm.\n${decoder.decode(stderr)}`);
  return program = decoder.decode(stdout).trim();
}
