/** Links between the project's files lead somewhere, as a reader of the repository follows them. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { anchorOf } from "../../routes/docs/markdown.ts";
import { filesIn, ROOT } from "../../tools/test/project_files.ts";

const read = (file) => readFileSync(ROOT + file, "utf8");
const proseOf = (file) => read(file).replace(/^```[^]*?^```$/gm, "");

Deno.test("links: each relative link in Markdown leads to a file, and to a heading that it has", () => {
  const broken = filesIn(ROOT).filter((file) => file.endsWith(".md")).flatMap((file) =>
    (proseOf(file).match(/(?<=\]\()[\w.#][^):\s]*(?=\))/g) ?? []).filter((href) => {
      const [path, anchor] = href.split("#"), target = path === "" ? file : join(dirname(file), path);
      if (!existsSync(ROOT + target)) return true;
      return anchor !== undefined && !proseOf(target).match(/(?<=^#+ ).+/gm).map(anchorOf).includes(anchor);
    }).map((href) => `${file}: ${href}`)
  );
  assert.deepEqual(broken, []);
});

Deno.test("links: each page that a message, a comment or a recipe names exists", () => {
  const files = filesIn(ROOT).filter((file) => !/^(tests|docs|clients\/released)\/|\.md$/.test(file));
  const named = new Set(files.flatMap((file) => read(file).match(/(?<![\w/])docs\/[a-z\d/-]+\.md/g) ?? []));
  assert.ok(named.size > 0);
  assert.deepEqual([...named].filter((page) => !existsSync(ROOT + page)), []);
});
