/** The asset port on a runtime with files. A build has a folder of assets, and the sources have their checkout. */
import { readFile } from "node:fs/promises";
import { type Assets, assetUrl } from "../../../lib/runtime/assets.ts";
import { LoadError, reasonOf } from "../../../lib/runtime/loading.ts";

/** The folder that a build has written. Null: the service runs from source. */
function builtFolder(): URL | null {
  const isCompiled = typeof Deno !== "undefined" && Deno.build.standalone;
  if (isCompiled) return new URL("../../../dist/assets/", import.meta.url);
  return import.meta.url.endsWith(".ts") ? null : new URL("./assets/", import.meta.url);
}

export const fileAssets: Assets = {
  async read(name) {
    try {
      const folder = builtFolder();
      if (folder !== null) return await readFile(assetUrl(name, folder)) as Uint8Array<ArrayBuffer>;
      const { readFromCheckout } = await import("./checkout.ts");
      return await readFromCheckout(name);
    } catch (error) {
      throw new LoadError(name, reasonOf(error));
    }
  },
};
