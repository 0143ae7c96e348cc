/**
 * `deno task release` builds the files of the version in `deno.json` into `dist/release/`, and adds the clients'
 * packages to `clients/released/`. It publishes nothing.
 */
import { fileURLToPath } from "node:url";
import { RELEASE } from "../lib/release.ts";
import { buildRelease } from "./release/build_release.ts";

try {
  if (Deno.args.length > 0) {
    throw new Error("Cannot release: the task takes no arguments. The version is the one in deno.json.");
  }
  const sums = await buildRelease(fileURLToPath(new URL("../", import.meta.url)), RELEASE);
  console.log(`${sums}\nThese are in dist/release/. Commit clients/released/ if it has changed.`);
} catch (error) {
  console.error((error as Error).message);
  Deno.exitCode = 1;
}
