/**
 * `deno task build:workers [--static-assets]`: the service as one ES module, where `wrangler.json` expects it.
 *
 * A Wrangler configuration from before 0.13.0 uploads no static assets, and its build command lacks the option. For
 * such a configuration the assets are embedded in the module.
 */
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { checkoutAssets } from "../../runtimes/shared/assets/checkout.ts";
import { EMBEDDED_ASSETS } from "../../runtimes/workers/assets.ts";
import wrangler from "../../wrangler.json" with { type: "json" };
import { ROOT } from "../build/bundle.ts";
import { bundleWorker, WORKERS_MAIN } from "./bundle_worker.ts";

async function embedAssets(script: string): Promise<void> {
  const files: Record<string, string> = {};
  for (const [name, read] of await checkoutAssets()) files[name] = (await read()).toBase64();
  await appendFile(script, `\nglobalThis.${EMBEDDED_ASSETS} = ${JSON.stringify(files)};\n`);
  console.error(
    'The docs, fonts and client packages are embedded in the Worker. For a smaller Worker, copy "assets" and "build" ' +
      "from this release's wrangler.json into your configuration.",
  );
}

const { values } = parseArgs({ args: Deno.args, options: { "static-assets": { type: "boolean" } } });
// Wrangler may have read another file than `wrangler.json`, so only the option tells what it will upload.
const hasStaticAssets: boolean = "assets" in wrangler && !Deno.env.has("WRANGLER_COMMAND");
const script: string = join(ROOT, wrangler.main);
await bundleWorker(WORKERS_MAIN, script);
if (!values["static-assets"] && !hasStaticAssets) await embedAssets(script);
