/** The major versions of npm that users have. From 12 on, npm refuses URLs and git unless a flag allows them. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { BUILD_PATIENCE_MS, runProgram } from "../../support/within.ts";

export const NPM_VERSIONS = ["10.9.11", "11.21.3", "12.2.3"];

/** Installs that npm below `folder`. @returns its two programs, which need a supported Node on the PATH */
export async function installNpm(folder: string, version = NPM_VERSIONS.at(-1)!) {
  const prefix = join(folder, `npm-${version}`), bin = join(prefix, "node_modules", ".bin");
  const args = ["install", "--prefer-offline", "--no-audit", "--prefix", prefix, `npm@${version}`];
  const { code, stderr } = await runProgram("npm", args, { patienceMs: BUILD_PATIENCE_MS });
  assert.equal(code, 0, stderr);
  return { npm: join(bin, "npm"), npx: join(bin, "npx") };
}

/** The arguments of the install from git that the guide prints. */
export function gitInstall(clone: string): string[] {
  const guide = Deno.readTextFileSync(new URL("../../../docs/reference/command-line.md", import.meta.url));
  return [.../`npm (install [^`]*) git\+https:/.exec(guide)![1]!.split(" "), `git+file://${clone}`];
}
