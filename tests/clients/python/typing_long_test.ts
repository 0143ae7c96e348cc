/** Strict mypy and strict pyright accept the docs' Python examples, and find each slip in `typed_use.py`. */
import assert from "node:assert/strict";
import { basename } from "node:path";
import { pythonModule } from "../../../cli/types/python.ts";
import { buildPackage } from "../../../clients/archives.ts";
import { hasClientMethod } from "../../../clients/names.ts";
import { PYTHON_PACKAGE } from "../../../clients/packages.ts";
import { FRAMEWORKS } from "../../../clients/receiver_code.ts";
import { RELEASE } from "../../../lib/release.ts";
import { pythonOf } from "../../../routes/docs/reference/examples.ts";
import { blocksOf, ROOT } from "../../docs/support/blocks.ts";
import { operations } from "../../docs/support/operations.ts";
import { object, PAYMENT_TYPES, typesOf } from "../../cli/types/payment_types.ts";
import { inFolder } from "../../support/folder.ts";
import { needsToolchain, OLDEST_PYTHON, runCommands, runTool } from "../../support/toolchains.ts";
import { manualFiles } from "../../docs/support/manual.ts";

/**
 * The programs by their file names. A page's blocks that run one after another are one program, and a block
 * may name its file in its first line, so that others can import it.
 */
async function programs(): Promise<Record<string, string>> {
  const calls = (await operations()).filter(hasClientMethod).map((operation, i) =>
    `def example_${i}(hooks: Pylota) -> None:\n${pythonOf(operation).replace(/^/gm, "    ")}\n`
  );
  const found: Record<string, string> = {
    "events.py": pythonModule(PAYMENT_TYPES, { client: true }),
    "one_event.py": pythonModule(typesOf({ one: object({ a: true }) }), { client: true, decimals: true }),
    "typed_use.py": await Deno.readTextFile(new URL("typed_use.py", import.meta.url)),
    "reference.py": `from pylota import Pylota\n${calls.join("")}`,
  };
  for (const { id, code } of FRAMEWORKS.filter(({ language }) => language === "python")) {
    found[`receiver_${id}.py`] = code({ secretName: "SECRET", type: "order.paid", field: "order_id" });
  }
  // The examples of svix.md are for Svix's SDK.
  const guides = manualFiles().filter((file) => file !== "docs/guides/svix.md");
  for (const page of ["clients/python/README.md", ...guides]) {
    for (const { at, language, mark, code } of await blocksOf(page)) {
      const name = /^# (\w+\.py)\n/.exec(code)?.[1] ??
        `${(mark === "run" ? page : at).replace(/\W/g, "_")}.py`;
      if (language === "python") found[name] = (found[name] ?? "") + code;
    }
  }
  return found;
}

Deno.test(
  needsToolchain("python: strict checkers accept the examples and find every slip", "python"),
  async (t) => {
    await inFolder(async (folder) => {
      const cwd = `${folder}/app`, options = { cwd, env: { PYTHONPATH: `${folder}/site` } };
      const files = await programs(), wheel = `${folder}/${PYTHON_PACKAGE.fileName(RELEASE)}`;
      await Deno.mkdir(cwd);
      for (const [name, code] of Object.entries(files)) await Deno.writeTextFile(`${cwd}/${name}`, code);
      await Deno.writeTextFile(`${cwd}/pyrightconfig.json`, '{"typeCheckingMode":"strict"}');
      await Deno.writeFile(wheel, await buildPackage(PYTHON_PACKAGE, RELEASE));
      await runCommands(`python -m pip install --target ../site ${wheel}`, options);
      await runCommands(`${OLDEST_PYTHON} -c 'import events, one_event'`, options);
      const slips = files["typed_use.py"]!.split("\n").flatMap((line, i) =>
        line.endsWith("# wrong") ? [`typed_use.py:${i + 1}`] : []
      );

      for (const [checker, ...args] of [["mypy", "--strict", "."], ["pyright"]] as const) {
        await t.step(checker, async () => {
          const { stdout, stderr } = await runTool(checker, args, options);
          const errors = Array.from(
            stdout.matchAll(/(\S+\.py:\d+)(?::|:\d+ -) error/g),
            (match) => basename(match[1]!),
          );
          assert.deepEqual(new Set(errors), new Set(slips), stdout + stderr);
        });
      }
      await t.step("mypy, on the package itself", async () => {
        await runCommands(`mypy --strict ${ROOT}clients/python/pylota`, { cwd });
      });
    });
  },
);
