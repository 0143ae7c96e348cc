/**
 * `deno task install`: installs the command for a machine that has Deno and no Node. It installs a bundle, so the
 * clone can be deleted afterwards, and the libraries are those of the lock file.
 */
import { rm } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { bundle } from "./build/bundle.ts";
import { denoFlags } from "./build/deno_flags.ts";

const root = resolve(Deno.env.get("DENO_INSTALL_ROOT") || join(homedir(), ".deno"));
const folder = join(root, "lib", "pylota-webhooks");
await rm(folder, { recursive: true, force: true });
const { main } = await bundle("runtimes/deno/main.ts", folder);
for (const name of ["pylota-webhooks", "pmail"]) {
  const args = ["install", "--global", "--force", "--root", root, "--name", name, ...denoFlags(), main];
  const { code } = await new Deno.Command(Deno.execPath(), { args }).spawn().status;
  if (code !== 0) Deno.exit(code);
}
console.log(`pylota-webhooks is in ${join(root, "bin")}. Add that folder to the PATH.`);
