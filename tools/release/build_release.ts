/** Builds a release's files into `dist/release/`: the service's package, the clients' packages and their checksums. */
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buildPackage } from "../../clients/archives.ts";
import { CLIENT_PACKAGES } from "../../clients/packages.ts";

/**
 * @param root the project's folder
 * @returns the text of `SHA256SUMS`, which is written last and which `sha256sum --check` reads
 * @throws Error if two versions differ, or if `npm pack` fails
 */
export async function buildRelease(root: string, version: string): Promise<string> {
  if (!/^\d+\.\d+\.\d+$/.test(version)) {
    throw new Error(
      `Cannot release ${version}: npm and pip need a version such as 1.2.3. Set it in deno.json.`,
    );
  }
  const manifest: { name: string; version: string } = JSON.parse(
    await readFile(join(root, "package.json"), "utf8"),
  );
  if (manifest.version !== version) {
    throw new Error(
      `Cannot release ${version}: package.json has version ${manifest.version}. Give it the version of deno.json.`,
    );
  }
  const folder = join(root, "dist", "release");
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  npmPack(root, folder);
  for (const client of CLIENT_PACKAGES) {
    await writeFile(join(folder, client.fileName(version)), await buildPackage(client, version));
  }

  let sums = "";
  for (const name of (await readdir(folder)).sort()) {
    sums += `${hash("sha256", await readFile(join(folder, name)))}  ${name}\n`;
  }
  await writeFile(join(folder, "SHA256SUMS"), sums);
  return sums;
}

function npmPack(root: string, folder: string): void {
  const { error, status, stdout, stderr } = spawnSync("npm", ["pack", "--pack-destination", folder], {
    cwd: root,
    encoding: "utf8",
  });
  if (error !== undefined) {
    throw new Error(`Cannot run npm: ${error.message}. Install Node, which includes it.`);
  }
  if (status !== 0) {
    throw new Error(`Cannot build the service's package: npm pack failed.\n${stdout}${stderr}`);
  }
}
