/** The edits that a release makes to a checkout's files: versions, the changelog, and the list of releases. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { filesIn } from "../test/project_files.ts";

const read = (root: string, file: string): string => readFileSync(join(root, file), "utf8");

/** @throws Error if the file lacks the pattern */
function replaceIn(root: string, file: string, pattern: RegExp, replacement: string): void {
  const text = read(root, file);
  if (!pattern.test(text)) throw new Error(`Cannot update ${file}: nothing in it matches ${pattern}.`);
  writeFileSync(join(root, file), text.replace(pattern, replacement));
}

/** The versions in the changelog, newest first. */
export const releasedVersions = (root: string): string[] =>
  read(root, "CHANGELOG.md").match(/(?<=^## )\d+\.\d+\.\d+/gm) ?? [];

/** The changelog's text under a version or "Unreleased". It is empty if there is no such section. */
export function changesOf(root: string, heading: string): string {
  const sections = read(root, "CHANGELOG.md").split(/^## /m);
  return sections.find((section) => section.split(/\s/, 1)[0] === heading)?.replace(/.*/, "").trim() ?? "";
}

/** Sets the version in both manifests, in the packages' names in the docs, and for a store format that is not released. */
export function setVersion(root: string, version: string): void {
  const current: string = JSON.parse(read(root, "deno.json")).version;
  for (const file of ["deno.json", "package.json"]) replaceIn(root, file, /(?<="version": ")[^"]+/, version);
  const renumber = (file: string, prefix: string): void => {
    const pattern = new RegExp(`(?<=${prefix})${RegExp.escape(current)}\\b`, "g");
    writeFileSync(join(root, file), read(root, file).replace(pattern, version));
  };
  for (const file of filesIn(root).filter((name) => name.endsWith(".md") && name !== "CHANGELOG.md")) {
    renumber(file, "\\bpylota-(?:cli-|webhooks-)?");
  }
  if (!releasedVersions(root).includes(current)) renumber("migrations/versions.ts", 'release: "');
}

/** @param date such as `2027-01-31` */
export function closeChangelog(root: string, version: string, date: string): void {
  replaceIn(root, "CHANGELOG.md", /^## Unreleased$/m, `## ${version} - ${date}`);
}

export function openChangelog(root: string): void {
  replaceIn(root, "CHANGELOG.md", /^(?=## )/m, "## Unreleased\n\n");
}

/** Lists a release among those that later ones are tested beside and measured against. */
export function recordRelease(root: string, version: string, commit: string): void {
  replaceIn(root, "tests/support/releases.ts", /^(?=\};)/m, `  "${version}": "${commit}",\n`);
}
