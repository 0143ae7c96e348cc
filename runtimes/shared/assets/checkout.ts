/**
 * Every asset, and how it is made from a checkout. A service that runs from source reads its assets here, and a build
 * writes them to a folder (`tools/build/assets.ts`). No bundle holds this module.
 */
import { readFile } from "node:fs/promises";
import inter from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2" with { type: "bytes" };
import mono from "@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-wght-normal.woff2" with {
  type: "bytes",
};
import { buildPackage } from "../../../clients/archives.ts";
import { CLIENT_PACKAGES, packageAsset } from "../../../clients/packages.ts";
import { invariant } from "../../../lib/errors.ts";
import { RELEASE } from "../../../lib/release.ts";
import { fileOf, guideNames, GUIDES_ASSET } from "../../../routes/docs/guides.ts";
import { pictureAsset, PICTURES } from "../../../routes/docs/pictures.ts";

type Bytes = Uint8Array<ArrayBuffer>;
type Source = [name: string, read: () => Promise<Bytes>];

const ROOT = new URL("../../../", import.meta.url);

const file = (path: string): Source => [path, () => readFile(new URL(path, ROOT)) as Promise<Bytes>];
const json = (value: unknown): Bytes => new TextEncoder().encode(JSON.stringify(value));

async function guides(): Promise<Bytes> {
  const sources: Record<string, string> = {};
  for (const name of guideNames) sources[name] = await readFile(new URL(fileOf(name), ROOT), "utf8");
  return json(sources);
}

export function checkoutAssets(): Map<string, () => Promise<Bytes>> {
  const packages = CLIENT_PACKAGES.map((
    client,
  ): Source => [packageAsset(client, RELEASE), () => buildPackage(client, RELEASE)]);
  return new Map([
    ...packages,
    ["fonts/inter.woff2", async () => inter],
    ["fonts/mono.woff2", async () => mono],
    [GUIDES_ASSET, guides],
    ...Array.from(PICTURES, (path) => file(pictureAsset(path))),
  ]);
}

export async function readFromCheckout(name: string): Promise<Bytes> {
  const read = checkoutAssets().get(name);
  invariant(read !== undefined, `the checkout has the asset ${name}`);
  return await read();
}
