/** One version everywhere, and a released client never changes. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { archivedVersions } from "../../../clients/archives.ts";
import { RELEASE } from "../../../lib/release.ts";
import { buildClients } from "../../../tools/release/archive_clients.ts";
import { ROOT } from "../../support/runtime.ts";
import { manualFiles } from "../../docs/support/manual.ts";

const ARCHIVE = `${ROOT}clients/released`;
const read = (path: string) => readFileSync(ROOT + path, "utf8");

Deno.test("release: the clients' sources give the archived bytes, if this version is released", async () => {
  await assert.doesNotReject(buildClients(ARCHIVE, RELEASE));
});

Deno.test("release: the clients of every release in the changelog since 0.4.0 are archived", async () => {
  const released = Array.from(read("CHANGELOG.md").matchAll(/^## (\d+\.\d+\.\d+)/gm), (match) => match[1]!);
  for (const version of released.slice(0, released.indexOf("0.4.0") + 1)) {
    assert.ok(
      (await archivedVersions()).includes(version),
      `${version} is not in clients/released/: run \`deno task release\``,
    );
  }
});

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
