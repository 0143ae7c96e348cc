/** The manual as files: each guide is short, served and in the index, and each picture is served and shown. */
import assert from "node:assert/strict";
import { guideGroups, guideNames, guideSections, readGuides } from "../../routes/docs/guides.ts";
import { renderMarkdown } from "../../routes/docs/markdown.ts";
import { PICTURES } from "../../routes/docs/pictures.ts";
import { fileAssets } from "../../runtimes/shared/assets/files.ts";
import { manualFiles } from "./support/manual.ts";

const DOCS = new URL("../../docs/", import.meta.url);
const MAX_GUIDE_BYTES = 14_000, GENERATED = ["reference/settings.md"];

const filesIn = (folder: string): string[] =>
  Array.from(Deno.readDirSync(new URL(folder, DOCS)), ({ name }) => name).sort();
const read = (file: string): string => Deno.readTextFileSync(new URL(file, DOCS));
const guides = manualFiles().map((file) => file.slice("docs/".length));

Deno.test("manual: no guide is over 14,000 bytes, unless it is generated", () => {
  const isLong = (file: string): boolean => Deno.statSync(new URL(file, DOCS)).size > MAX_GUIDE_BYTES;
  assert.deepEqual(guides.filter((file) => isLong(file) && !GENERATED.includes(file)), []);
});

Deno.test("manual: the benchmarks' README has at most 3,000 words", () => {
  const words = read("../bench/README.md").match(/\S+/g)!.length;
  assert.ok(words <= 3_000, `It has ${words}. Figures belong in docs/reference/.`);
});

Deno.test("manual: every guide is served, and the index lists it in the same part as the navigation", async () => {
  const sources = await readGuides(fileAssets);
  assert.deepEqual(guides.filter((file) => !guideNames.includes(file.replace(".md", ""))), []);
  const sections = Map.groupBy(guideGroups(sources), ({ section }) => section);
  assert.deepEqual([...sections.keys()], ["Start", "Guides", "Operate", "Reference"]);
  assert.deepEqual(read("README.md").match(/(?<=^## ).+/gm), [...sections.keys()]);
  const unlisted = [...sections].flatMap(([section, groups]) => {
    const index = guideSections(sources, "README", [section]);
    return groups.flatMap(({ pages }) => pages).map(({ path }) => path).filter((path) =>
      !index.includes(`](${path})`)
    );
  });
  assert.deepEqual(unlisted, ["/docs"]);
});

Deno.test("manual: a guide shows each picture, with a description, and shows no other", () => {
  const files = filesIn("images/").map((file) => `images/${file}`);
  const shown = guides.flatMap((file) => read(file).match(/(?<=!\[[^\]]+\]\((?:\.\.\/)?)[^.][^)]+/g) ?? []);
  assert.deepEqual([...new Set(shown)].sort(), files);
  assert.deepEqual([...PICTURES.keys()].sort(), files.map((file) => `/docs/${file}`));
});

Deno.test("manual: a picture has its size, and one from another site is only text", async () => {
  const html = await renderMarkdown(
    '![A "b"](/docs/images/console-event.webp) ![C](https://example.com/c.png)',
    async () => {},
    fileAssets,
  );
  assert.match(html, /<img src="[^"]+" alt="A &quot;b&quot;" width="1040" height="482"><\/a> C</);
});

Deno.test("contributing: the first page has at most 8,000 bytes, and each index lists its whole folder", () => {
  assert.ok(Deno.statSync(new URL("../CONTRIBUTING.md", DOCS)).size <= 8_000);
  const unlisted = (index, folder, prefix) =>
    filesIn(folder).filter((file) => file !== "README.md" && !read(index).includes(`](${prefix}${file})`));
  assert.deepEqual(unlisted("../CONTRIBUTING.md", "contributing/", "docs/contributing/"), []);
  assert.deepEqual(unlisted("decisions/README.md", "decisions/", ""), []);
});

Deno.test("manual: blocks in two languages become tabs, but a command's output stays visible below it", async () => {
  const tabsOf = async (...languages) => {
    const markdown = languages.map((language) => `\`\`\`${language}\nx\n\`\`\``).join("\n\n");
    return (await renderMarkdown(markdown, async () => {}, fileAssets)).match(/(?<=<label[^>]*>)\w+/g);
  };
  assert.deepEqual(await tabsOf("js", "python", "text"), ["JavaScript", "Python"]);
  assert.equal(await tabsOf("sh", "text", "js"), null);
});
