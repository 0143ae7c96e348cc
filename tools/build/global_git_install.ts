/**
 * Works around a fault of `npm install --global git+…` (npm 11). npm builds the package in a temporary clone, with a
 * nested `npm install` that inherits `--global` and so links the clone into the global folder. The package is then
 * unpacked through that link, and deleted with the clone: npm reports success, and there is no command.
 *
 * The `npx` of the `prepare` script inherits `--global` too. It turns that off, or npm 10 would not find the Deno that it downloads.
 */
import { join } from "node:path";
import manifest from "../../package.json" with { type: "json" };

const TEMPORARY_CLONE = /[\\/]_cacache[\\/]tmp[\\/]git-clone[^\\/]+$/;

/** Whether npm has cloned the project to this folder, to install it from git. */
export const isTemporaryClone = (root: string): boolean => TEMPORARY_CLONE.test(Deno.realPathSync(root));

/** Puts an empty folder in the place of that link, which is what npm expects. Any other link stays. */
export async function unlinkTemporaryClone(root: string, env: Record<string, string>): Promise<void> {
  const clone = await Deno.realPath(root), prefix = env.npm_config_global_prefix;
  // The nested install, which this variable marks, still needs its link.
  if (prefix === undefined || !isTemporaryClone(root) || "_PACOTE_NO_PREPARE_" in env) return;
  const installed = join(prefix, Deno.build.os === "windows" ? "" : "lib", "node_modules", manifest.name);
  if (await Deno.realPath(installed).catch(() => null) !== clone) return;
  await Deno.remove(installed); // the link alone
  await Deno.mkdir(installed);
}
