/**
 * Keeps the clients' packages of each release in `clients/released/VERSION/`. Every later service serves them from
 * there, so that lock files stay valid. An archived file is never replaced.
 */
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CLIENT_PACKAGES } from "../../clients/packages.ts";

/** A release's files by their names. */
export type ReleaseFiles = Map<string, Uint8Array>;

/** @throws Error if this version is archived with other bytes than the sources give */
export async function buildClients(archive: string, version: string): Promise<ReleaseFiles> {
  const files = new Map(CLIENT_PACKAGES.map((client) => [client.fileName(version), client.build(version)]));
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

/** Adds a version's files, and rewrites the module that imports all of them. */
export async function archiveClients(archive: string, version: string, files: ReleaseFiles): Promise<void> {
  await mkdir(join(archive, version), { recursive: true });
  for (const [name, bytes] of files) await writeIfChanged(join(archive, version, name), bytes);
  await writeIfChanged(join(archive, "files.ts"), Buffer.from(await archiveModule(archive)));
}

/** The text of `files.ts`, for the folders that are there. */
export async function archiveModule(archive: string): Promise<string> {
  const versions = (await readdir(archive)).filter((name) => /^\d/.test(name))
    .sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
  const imports: string[] = [], entries: string[] = [];
  for (const version of versions) {
    entries.push(`  "${version}": {`);
    for (const name of CLIENT_PACKAGES.map((client) => client.fileName(version))) {
      const identifier = `file${imports.length}`;
      imports.push(`import ${identifier} from "./${version}/${name}" with { type: "bytes" };`);
      entries.push(`    "${name}": ${identifier},`);
    }
    entries.push("  },");
  }
  return `/** The clients' packages of every release, by version and file name. Written by \`deno task release\`. */
${imports.join("\n")}

export const RELEASED: Readonly<Record<string, Record<string, Uint8Array<ArrayBuffer>>>> = {
${entries.join("\n")}
};
`;
}

async function writeIfChanged(path: string, bytes: Uint8Array): Promise<void> {
  if (!existsSync(path) || Buffer.compare(await readFile(path), bytes) !== 0) await writeFile(path, bytes);
}
