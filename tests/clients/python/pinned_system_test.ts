/** The Python client on the oldest Python that it supports, with current libraries, and as a Python project. */
import assert from "node:assert/strict";
import { unzipSync } from "fflate";
import { buildPackage } from "../../../clients/archives.ts";
import { PYTHON_PACKAGE } from "../../../clients/packages.ts";
import { RELEASE } from "../../../lib/release.ts";
import { blocksOf, ROOT } from "../../docs/support/blocks.ts";
import { inFolder } from "../../support/folder.ts";
import { needsToolchain, OLDEST_PYTHON, PINNED_PYTHON, runTool } from "../../support/toolchains.ts";

const PROJECT = `${ROOT}clients/python`;

async function run(python: string, ...args: string[]): Promise<void> {
  const env = { PYTHONPATH: PROJECT, PYLOTA_SECRET: "whsec_c2VjcmV0" };
  const { code, stdout, stderr } = await runTool(python, args, { cwd: `${ROOT}tests/clients/python`, env });
  assert.equal(code, 0, stdout + stderr);
}

Deno.test(needsToolchain("python: both clients work on a bare Python 3.11", "python"), async () => {
  await run(OLDEST_PYTHON, "-m", "unittest", "value_rules", "async_rules", "client_rules.Pickling");
});

for (const rules of ["library_value_rules", "tool_rules", "view_rules", "async_rules.OnManyLoops"]) {
  Deno.test(
    needsToolchain(`python: ${rules}, with current packages`, "python"),
    () => run(PINNED_PYTHON, "-m", "unittest", rules),
  );
}

Deno.test(needsToolchain("python: the guides' receivers load", "python"), async () => {
  const blocks = [
    ...await blocksOf("docs/guides/adapters.md"),
    ...await blocksOf("clients/python/README.md"),
  ];
  const receivers = blocks.filter(({ mark }) => mark.endsWith("/pinned_system_test.ts"));
  assert.ok(receivers.length > 0);
  await run(PINNED_PYTHON, "-c", receivers.map(({ code }) => code).join("\n"));
});

Deno.test(
  needsToolchain("python: pyproject.toml builds the wheel that the service serves", "python"),
  async () => {
    await inFolder(async (folder) => {
      await run(PINNED_PYTHON, "-m", "pip", "wheel", "--no-build-isolation", "--wheel-dir", folder, PROJECT);
      const built = await Deno.readFile(`${folder}/${PYTHON_PACKAGE.fileName(RELEASE)}`);
      assert.deepEqual(contentOf(built), contentOf(await buildPackage(PYTHON_PACKAGE, RELEASE)));
    });
  },
);

/** A wheel's package and metadata, without what two versions of the metadata format only spell differently. */
function contentOf(wheel: Uint8Array): object {
  const files = Object.entries(unzipSync(wheel)).map(([path, bytes]) =>
    [path, new TextDecoder().decode(bytes)] as const
  );
  const [head, ...readme] = files.find(([path]) => path.endsWith("/METADATA"))![1].trim().split("\n\n");
  const fields = head!.replace("License-Expression", "License").replace(" ;", ";").split("\n");
  return {
    files: Object.fromEntries(files.filter(([path]) => !path.includes(".dist-info/"))),
    fields: fields.filter((field) => !/^(Metadata-Version|Import-Name):/.test(field)).sort(),
    readme,
  };
}
