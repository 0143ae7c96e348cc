/** The licences of the npm packages in a bundle. Most ask to be passed on with the code. */
import { join } from "node:path";

const LICENCE_FILE = /^(licen[cs]e|notice|copying)/i;

/** @param folders the packages, as they are installed */
export async function noticesOf(folders: readonly string[]): Promise<string> {
  const notices = await Promise.all([...new Set(folders)].map(noticeOf));
  return ["This bundle holds code of these packages.\n", ...notices.sort()].join(`\n${"=".repeat(80)}\n`);
}

async function noticeOf(folder: string): Promise<string> {
  const { name, version, license } = JSON.parse(await Deno.readTextFile(join(folder, "package.json")));
  const entries = await Array.fromAsync(Deno.readDir(folder));
  const files = entries.filter((entry) => entry.isFile && LICENCE_FILE.test(entry.name)).map(({ name }) =>
    name
  );
  const texts = await Promise.all(files.sort().map((file) => Deno.readTextFile(join(folder, file))));
  return [`${name} ${version} (${license ?? "see below"})`, ...texts.map((text) => text.trim())].join(
    "\n\n",
  ) + "\n";
}
