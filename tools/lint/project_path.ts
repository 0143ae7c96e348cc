/** Lint rules go by a file's path inside the project, whatever the folders above it are called. */
import { fileURLToPath } from "node:url";

const forward = (path: string): string => path.replaceAll("\\", "/");
const ROOT = forward(fileURLToPath(new URL("../../", import.meta.url)));

/** `lib/ids.ts`, with forward slashes on every system. */
export function pathOf(filename: string): string {
  const path = forward(filename);
  return path.startsWith(ROOT) ? path.slice(ROOT.length) : path;
}
