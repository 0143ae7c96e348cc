/**
 * Every asset, and how it is made from a checkout. A service that runs from source reads its assets here, and a build
 * writes them to a folder (`tools/build/assets.ts`). No bundle holds this module.
 */
import { readFile } from "node:fs/promises";
import { invariant } from "../../../lib/errors.ts";
import { fileOf, guideNames, GUIDES_ASSET } from "../../../routes/docs/guides.ts";
import { pictureAsset, PICTURES } from "../../../routes/docs/pictures.ts";

type Bytes = Uint8Array<ArrayBuffer>;
type Source = [name: string, read: () => Promise<Bytes>];

const ROOT = new URL("../../../", import.meta.url);

const file = (path: string): Source => [path, () => readFile(new URL(path, ROOT))];
const json = (value: unknown): Bytes => new TextEncoder().encode(JSON.stringify(value));

async function guides(): Promise<Bytes> {
  const sources: Record<string, string> = {};
  for (const name of guideNames) sources[name] = await readFile(new URL(fileOf(name), ROOT), "utf8");
  return json(sources);
}

export async function checkoutAssets(): Promise<Map<string, () => Promise<Bytes>>> {
  return new Map([
    [GUIDES_ASSET, guides],
    ...Array.from(PICTURES, (path) => file(pictureAsset(path))),
  ]);
}

export async function readFromCheckout(name: string): Promise<Bytes> {
  const read = (await checkoutAssets()).get(name);
  invariant(read !== undefined, `the checkout has the asset ${name}`);
  return await read();
}
