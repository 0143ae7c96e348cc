/**
 * The asset port: large files that the service serves, and that are no part of its code. They are the guides with their
 * pictures, the fonts and the clients' packages. `runtimes/shared/assets/checkout.ts` lists them.
 */
import { invariant } from "../errors.ts";

export interface Assets {
  /**
   * @param name a relative path, such as `fonts/inter.woff2`
   * @throws LoadError if the asset is missing or cannot be read
   */
  read(name: string): Promise<Uint8Array<ArrayBuffer>>;
  /** Why no asset can be read, where that is known at the start. `/health` and the doctor show it. */
  notes?: readonly string[];
}

/** The URL of an asset in a folder. Names come from our own lists, so one that would leave the folder is our fault. */
export function assetUrl(name: string, folder: URL | string): URL {
  invariant(/^\w[\w.+-]*(\/\w[\w.+-]*)*$/.test(name), "an asset's name stays inside its folder");
  return new URL(name, folder);
}

export const readJsonAsset = async <T>(assets: Assets, name: string): Promise<T> =>
  JSON.parse(new TextDecoder().decode(await assets.read(name)));
