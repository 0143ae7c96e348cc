import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { RELEASE } from "../../lib/release.ts";
import plugin from "../../tools/lint/layers.ts";
import { misplacedReleases } from "../../tools/lint/releases_rule.ts";
import { filesIn, ROOT } from "../../tools/test/project_files.ts";

const found = (file, source) =>
  Deno.lint.runPlugin(plugin, file, source).filter(({ id }) => id === "layers/releases")
    .map(({ range }) => source.slice(...range));

Deno.test("lint releases: a release's number is refused in code and comments, except in migrations/", () => {
  const source =
    `// Größe: absent before 0.9.0.\nexport const old = (v) => v === "v0.12.0" || v === "${RELEASE}";`;
  assert.deepEqual(found("actors/x.ts", source), ["0.9.0", "0.12.0", RELEASE]);
  assert.deepEqual(found("migrations/x.ts", source), []);
});

Deno.test("lint releases: an IP address and a library's version are no release", () => {
  const source = `export default ["10.9.0.1", "0.9.0.1", "192.0.2.0", "npm:x@0.9.0", "0.9.07", "0.303.0"];`;
  assert.deepEqual(found("lib/x.ts", source), []);
});

Deno.test("lint releases: the source that the linter does not read names no release either", () => {
  const others = filesIn(ROOT).filter((file) => /\.(sql|py|sh|css|service)$/.test(file));
  assert.ok(others.includes("lib/store/drivers/postgres/views/decode.sql"));
  const naming = others.filter((file) =>
    misplacedReleases(file, readFileSync(ROOT + file, "utf8")).length > 0
  );
  assert.deepEqual(naming, []);
});
