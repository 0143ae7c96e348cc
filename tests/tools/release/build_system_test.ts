/** `deno task release`, with the real clients and npm. A one-file package stands in for the service's. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { RELEASE } from "../../../lib/release.ts";
import { buildRelease } from "../../../tools/release/build_release.ts";
import { withApi } from "../../routes/api/support.ts";
import { runProgram } from "../../support/within.ts";

/** The version of the service in `withApi`. */
const VERSION = RELEASE;
const CLIENTS = [`pylota-${VERSION}-py3-none-any.whl`, `pylota-${VERSION}.tgz`, `pylota-cli-${VERSION}.tgz`];

Deno.test(
  "release: its files are those that a service serves, and a version keeps its bytes",
  withApi(async (api) => {
    const root = await Deno.makeTempDir(), folder = `${root}/dist/release`;
    const manifest = (more: object) =>
      writeFileSync(
        `${root}/package.json`,
        JSON.stringify({ name: "pylota-webhooks", version: VERSION, files: [], ...more }),
      );
    try {
      manifest({ version: "0.0.1" });
      await assert.rejects(buildRelease(root, VERSION), /package\.json has version 0\.0\.1/);
      await assert.rejects(buildRelease(root, "1.0.0-rc.1"), /a version such as 1\.2\.3/);
      assert.deepEqual(readdirSync(root), ["package.json"]);

      manifest({});
      const sums = await buildRelease(root, VERSION);
      assert.deepEqual(readdirSync(folder).sort(), [
        "SHA256SUMS",
        ...CLIENTS,
        `pylota-webhooks-${VERSION}.tgz`,
      ]);
      const checked = await runProgram("sha256sum", ["--check", "--strict", "SHA256SUMS"], { cwd: folder });
      assert.equal(checked.stdout.match(/: OK$/gm)?.length, 4, checked.stdout + checked.stderr);
      for (const name of CLIENTS) {
        const served = await (await api.fetch(new Request(`http://localhost/${name}`))).bytes();
        assert.ok(readFileSync(`${folder}/${name}`).equals(served), name);
      }
      assert.equal(await buildRelease(root, VERSION), sums);

      manifest({ scripts: { prepare: "exit 1" } });
      await assert.rejects(buildRelease(root, VERSION), /npm pack failed/);
      assert.ok(!existsSync(`${folder}/SHA256SUMS`), "no checksums of an earlier build are left");
    } finally {
      await Deno.remove(root, { recursive: true });
    }
  }),
);
