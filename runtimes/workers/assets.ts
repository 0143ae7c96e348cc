/** The asset port over Cloudflare's static assets. The Worker runs first, so only the engine reads them. */
import { type Assets, assetUrl } from "../../lib/runtime/assets.ts";
import { LoadError, reasonOf } from "../../lib/runtime/loading.ts";
import type { Env } from "./platform.ts";

/** The binding ignores the host. */
const ORIGIN = "https://assets.invalid/";

const ADD_BINDING = "Add this to wrangler.json, and deploy again: " +
  '"assets": { "directory": "dist/workers/assets", "binding": "ASSETS", "run_worker_first": true }';
const NO_BINDING =
  "The Worker has no ASSETS binding, so it serves no docs, portal help, fonts or client packages.";
const DEPLOY_AGAIN =
  "Retry. If it persists, the operator should deploy again, with dist/workers/assets as the directory of assets.";

export const workerAssets = (binding: Env["ASSETS"]): Assets => ({
  notes: binding === undefined ? [`${NO_BINDING} ${ADD_BINDING}`] : [],
  async read(name) {
    if (binding === undefined) throw new LoadError(name, "no_assets_binding", ADD_BINDING);
    const fail = (error: unknown): never => {
      throw new LoadError(name, reasonOf(error), DEPLOY_AGAIN);
    };
    const response = await binding.fetch(assetUrl(name, ORIGIN).href).catch(fail);
    const body = await response.arrayBuffer().catch(fail);
    if (response.status !== 200) throw new LoadError(name, `status_${response.status}`, DEPLOY_AGAIN);
    return new Uint8Array(body);
  },
});
