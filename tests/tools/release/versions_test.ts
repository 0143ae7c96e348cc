/** One version everywhere. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { RELEASE } from "../../../lib/release.ts";
import { ROOT } from "../../support/runtime.ts";
import { manualFiles } from "../../docs/support/manual.ts";

const read = (path: string) => readFileSync(ROOT + path, "utf8");

Deno.test("release: package.json has the version of deno.json", () => {
  assert.equal(JSON.parse(read("package.json")).version, RELEASE);
});

Deno.test("release: the guides name the clients of this version", () => {
  const named = ["README.md", "clients/python/README.md", ...manualFiles()].flatMap((page) =>
    Array.from(
      read(page).matchAll(/\bpylota-(?:cli-)?(\d+\.\d+\.\d+)/g),
      (match) => ({ page, version: match[1] }),
    )
  );
  assert.ok(named.length > 0);
  assert.deepEqual(named.filter(({ version }) => version !== RELEASE), []);
});
