/**
 * Bundles a Worker into one minified ES module. What the platform provides stays an import. Code behind `import()` is
 * part of the module, and is evaluated at its first use.
 */
import { dirname, resolve } from "node:path";
import { GUIDES_ASSET } from "../../routes/docs/guides.ts";
import { writeAssets } from "../build/assets.ts";
import { deno, ROOT } from "../build/bundle.ts";

export const WORKERS_MAIN = "runtimes/workers/main.ts";

/** QuickJS cannot run on Workers, whose host has a sandbox of its own and never imports this file. */
const QUICKJS = "./lib/runtime/sandbox/engine.ts";
/** Neither can `pg` and the relay, because the settings refuse PostgreSQL there. */
const PG = "./lib/postgres/pg_client.ts", RELAY = "./actors/outbox/relay/relay.ts";

/** @param entry absolute, or relative to the project's root @param file where the module is written, beside its source map and `assets/` */
export async function bundleWorker(entry: string, file: string): Promise<void> {
  const external = ["cloudflare:*", "node:*", QUICKJS, PG, RELAY].map((name) => `--external=${name}`);
  // The log names an error by its class and its place.
  const minify = ["--minify", "--keep-names", "--sourcemap=external"];
  await deno("bundle", "--platform=browser", ...external, ...minify, "--output", file, resolve(ROOT, entry));
  const holdsService = (await Deno.readTextFile(file)).includes(GUIDES_ASSET);
  if (holdsService) await writeAssets(dirname(file));
}
