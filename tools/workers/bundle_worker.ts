/** Bundles a Worker into one ES module. What the platform provides stays an import. */
import { resolve } from "node:path";
import { deno, ROOT } from "../build/bundle.ts";

export const WORKERS_MAIN = "runtimes/workers/main.ts";

/** @param entry absolute, or relative to the project's root @param file where the module is written */
export async function bundleWorker(entry: string, file: string): Promise<void> {
  const external = ["--external=cloudflare:*", "--external=node:*"];
  await deno("bundle", "--platform=browser", ...external, "--output", file, resolve(ROOT, entry));
}
