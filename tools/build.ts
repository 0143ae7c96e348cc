/**
 * `deno task build`: what the package ships, in `dist/bundle/`. `npm pack` and an install from git run it.
 * It writes nothing to standard output, which belongs to npm then.
 */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { bundle, ROOT } from "./build/bundle.ts";
import { isTemporaryClone, unlinkTemporaryClone } from "./build/global_git_install.ts";
import { noticesOf } from "./build/notices.ts";

const FOLDER = join(ROOT, "dist", "bundle");
/** The package's command fills it, and Node never removes the entries of files that are gone. */
const COMPILE_CACHE = join(ROOT, "dist", "cache");
/** It is written last. */
const NOTICES = join(FOLDER, "THIRD_PARTY_NOTICES.txt");

async function build(): Promise<void> {
  for (const old of [FOLDER, COMPILE_CACHE]) await rm(old, { recursive: true, force: true });
  const { packages } = await bundle("runtimes/node/main.ts", join(FOLDER, "node"));
  await Deno.writeTextFile(NOTICES, await noticesOf(packages));
}

// In its own clone, which nobody edits, npm runs the build twice: once to install and once to pack.
if (!isTemporaryClone(ROOT) || !existsSync(NOTICES)) await build();
await unlinkTemporaryClone(ROOT, Deno.env.toObject());
