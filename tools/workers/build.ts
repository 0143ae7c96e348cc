/** `deno task build:workers`: the service as one ES module beside its assets, where `wrangler.json` expects them. */
import { join } from "node:path";
import wrangler from "../../wrangler.json" with { type: "json" };
import { ROOT } from "../build/bundle.ts";
import { bundleWorker, WORKERS_MAIN } from "./bundle_worker.ts";

await bundleWorker(WORKERS_MAIN, join(ROOT, wrangler.main));
