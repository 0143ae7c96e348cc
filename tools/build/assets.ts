/** Writes the assets (`lib/runtime/assets.ts`) that a bundle or a Worker reads at run time. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

/** The module that makes the assets. Bundles leave it out. */
export const CHECKOUT_ASSETS = "runtimes/shared/assets/checkout.ts";

/** Replaces the folder `assets` in `parent`. */
export async function writeAssets(parent: string): Promise<void> {
  const { checkoutAssets } = await import("../../runtimes/shared/assets/checkout.ts");
  const folder = join(parent, "assets");
  await rm(folder, { recursive: true, force: true });
  for (const [name, read] of checkoutAssets()) {
    const path = join(folder, name);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, await read());
  }
}

// `deno task compile` includes this folder in its binary.
if (import.meta.main) await writeAssets("dist");
