/**
 * Keeps the clients' packages of each release in `clients/released/VERSION/`. Every later service serves them from
 * there, so that lock files stay valid. An archived file is never replaced.
 */
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { buildPackage } from "../../clients/archives.ts";
import { CLIENT_PACKAGES } from "../../clients/packages.ts";

/** A release's files by their names. */
export type ReleaseFiles = Map<string, Uint8Array>;

/** @throws Error if this version is archived with other bytes than the sources give */
export async function buildClients(archive: string, version: string): Promise<ReleaseFiles> {
  const files: ReleaseFiles = new Map();
  for (const client of CLIENT_PACKAGES) {
    files.set(client.fileName(version), await buildPackage(client, version));
  }
  for (const [name, bytes] of files) {
    const path = join(archive, version, name);
    if (!existsSync(path) || Buffer.compare(await readFile(path), bytes) === 0) continue;
    throw new Error(
      `Cannot build ${name}: its sources changed after ${version} was released, and lock files hold its hash.\n` +
        `Set the next version in deno.json. If nobody has ${version} yet, delete clients/released/${version}/ ` +
        "and run `deno task release` instead.",
    );
  }
  return files;
}

/** Adds a version's files. */
export async function archiveClients(archive: string, version: string, files: ReleaseFiles): Promise<void> {
  await mkdir(join(archive, version), { recursive: true });
  for (const [name, bytes] of files) await writeIfChanged(join(archive, version, name), bytes);
}

async function writeIfChanged(path: string, bytes: Uint8Array): Promise<void> {
  if (!existsSync(path) || Buffer.compare(await readFile(path), bytes) !== 0) await writeFile(path, bytes);
}
