/** The one check of the asset port, for every way to install and run the service. */
import inter from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2" with { type: "bytes" };
import mono from "@fontsource-variable/jetbrains-mono/files/jetbrains-mono-latin-wght-normal.woff2" with {
  type: "bytes",
};
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { buildPackage } from "../../../../clients/archives.ts";
import { CLIENT_PACKAGES } from "../../../../clients/packages.ts";
import { RELEASE } from "../../../../lib/release.ts";
import { ROOT } from "../../../support/runtime.ts";
import { within } from "../../../support/within.ts";

/** Checks the console with its fonts, the docs with their pictures, and the clients, byte for byte. */
export async function assertServesAssets(origin: string): Promise<void> {
  async function get(path: string, type: string): Promise<Buffer> {
    const response = await within(`${path} is served`, fetch(origin + path));
    const body = Buffer.from(await within(`${path} is read`, response.bytes()));
    assert.equal(response.status, 200, `${path}: ${body.subarray(0, 500)}`);
    assert.ok(response.headers.get("content-type")!.startsWith(type), path);
    return body;
  }
  const serves = async (path: string, type: string, bytes: Uint8Array): Promise<void> =>
    assert.ok((await get(path, type)).equals(bytes), `${path} has other bytes`);

  assert.match(String(await get("/console/sign-in", "text/html")), /<form /);
  assert.match(String(await get("/console/assets/console.css", "text/css")), /inter\.woff2/);
  await serves("/console/assets/inter.woff2", "font/woff2", inter);
  await serves("/console/assets/mono.woff2", "font/woff2", mono);

  const guide = String(await get("/docs/operate/console", "text/html"));
  const picture = /<img src="[^"]*\/(docs\/images\/[^"]+)"/.exec(guide)![1]!;
  await serves(`/${picture}`, "image/webp", readFileSync(ROOT + picture));
  assert.match(String(await get("/docs/reference/changelog.md", "text/markdown")), /^## 0\.4\.0/m);

  for (const client of CLIENT_PACKAGES) {
    await serves(`/${client.fileName(RELEASE)}`, client.mediaType, await buildPackage(client, RELEASE));
  }
}
