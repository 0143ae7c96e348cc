/** The files of the checkout, without what is hidden, installed or generated. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT: string = fileURLToPath(new URL("../../", import.meta.url));

const NOT_SEARCHED = /^(\..*|node_modules|__pycache__|artifacts|coverage|data|dist)$/;

/** Sorted, relative to `root`, with forward slashes. */
export function filesIn(root: string, folder = ""): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    if (!entry.isDirectory()) return folder + entry.name;
    return NOT_SEARCHED.test(entry.name) ? [] : filesIn(root, `${folder}${entry.name}/`);
  }).sort();
}

export const testFiles = (): string[] => filesIn(ROOT).filter((file) => /_test\.tsx?$/.test(file));
