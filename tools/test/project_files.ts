/** The files of the checkout, without what is hidden, installed or generated. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT: string = fileURLToPath(new URL("../../", import.meta.url));

const NOT_SEARCHED = /^(\..*|node_modules|__pycache__|artifacts|coverage|data|dist)$/;

/** Whether a path, relative to the root, is the data folder or a settings file of the developer's own service. */
export const isLocalState = (path: string): boolean => /^(data|[^/]*\.env)$/.test(path);

/** Sorted, relative to `root`, with forward slashes. */
export function filesIn(root: string, folder = ""): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (isLocalState(folder + entry.name)) return [];
    if (!entry.isDirectory()) return folder + entry.name;
    return NOT_SEARCHED.test(entry.name) ? [] : filesIn(root, `${folder}${entry.name}/`);
  }).sort();
}

export const testFiles = (): string[] => filesIn(ROOT).filter((file) => /_test\.tsx?$/.test(file));
