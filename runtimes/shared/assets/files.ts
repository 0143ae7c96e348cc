/** The asset port on a runtime with files. A bundle has a folder of assets, and the sources have their checkout. */
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { type Assets, assetUrl } from "../../../lib/runtime/assets.ts";
import { LoadError, reasonOf } from "../../../lib/runtime/loading.ts";

const IS_BUNDLED = !import.meta.url.endsWith(".ts");

/** The bundles of the package share one folder beside them. Any other bundle holds its own. */
function bundleFolder(): URL {
  const own = new URL("./assets/", import.meta.url);
  return existsSync(own) ? own : new URL("../assets/", import.meta.url);
}

export const fileAssets: Assets = {
  async read(name) {
    try {
      if (IS_BUNDLED) return await readFile(assetUrl(name, bundleFolder())) as Uint8Array<ArrayBuffer>;
      const { readFromCheckout } = await import("./checkout.ts");
      return await readFromCheckout(name);
    } catch (error) {
      throw new LoadError(name, reasonOf(error));
    }
  },
};
