/** Syntax highlighting in /docs: code gets colours, and its text stays exactly what is copied. */
import assert from "node:assert/strict";
import { DomUtils, parseDocument } from "htmlparser2";
import { FRAMEWORKS } from "../../../clients/receiver_code.ts";
import { guideGroups, readGuides } from "../../../routes/docs/guides.ts";
import { renderMarkdown } from "../../../routes/docs/markdown.ts";
import { receiverSite } from "../../../routes/docs/receivers.ts";
import { fileAssets } from "../../../runtimes/shared/assets/files.ts";

/** highlight.js has no grammar for these. */
const PLAIN = ["text", "caddy"];

async function rendered(block: string): Promise<{ text: string; hasColours: boolean }> {
  const html = await renderMarkdown(block, async () => {}, fileAssets);
  return {
    text: DomUtils.textContent(parseDocument(html)).trimEnd(),
    hasColours: html.includes('class="hljs-'),
  };
}

Deno.test("docs: every language of the guides is highlighted, and no block's text changes", async () => {
  const guides = await readGuides(fileAssets);
  const pages = [...guideGroups(guides), ...receiverSite(guides, null, []).groups].flatMap(({ pages }) =>
    pages
  );
  const languages = new Set<string>(FRAMEWORKS.map(({ language }) => language)), coloured = new Set<string>();
  for (const { path, markdown } of pages) {
    for (const [block, language, code] of markdown.matchAll(/^```(\w+).*\n([^]*?)\n```$/gm)) {
      const { text, hasColours } = await rendered(block);
      assert.equal(text, code, path);
      languages.add(language!);
      if (hasColours) coloured.add(language!);
    }
  }
  assert.deepEqual([...languages.difference(coloured)].filter((language) => !PLAIN.includes(language)), []);
});

Deno.test("L1: markup in code stays text, and a long block is not highlighted", async () => {
  for (const [repeats, hasColours] of [[1, true], [1_000, false]] as const) {
    const text = JSON.stringify("</code><script>&amp;".repeat(repeats));
    assert.deepEqual(await rendered(`\`\`\`json\n${text}\n\`\`\``), { text, hasColours });
  }
});
