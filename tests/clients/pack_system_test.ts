/** Packages that the real tools take: npm and pip install them. */
import assert from "node:assert/strict";
import { tgz, wheel } from "../../clients/pack.ts";
import { wheelName } from "../../clients/packages.ts";
import { needsPython, PYTHON } from "../support/python.ts";
import { BUILD_PATIENCE_MS, runProgram } from "../support/within.ts";

const ABOUT = {
  name: "greeting",
  version: "1.2.3",
  summary: "Says hello.",
  python: ">=3.11",
  readme: "# Hello\n",
};

/** Runs a program in a folder and returns what it prints. */
async function run(cwd: string, program: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runProgram(program, args, { cwd, patienceMs: BUILD_PATIENCE_MS });
  assert.equal(code, 0, `${program} ${args.join(" ")}\n${stdout}${stderr}`);
  return stdout.trim();
}

Deno.test("pack: npm installs the package, with a folder and letters beyond ASCII", async () => {
  const cwd = await Deno.makeTempDir();
  try {
    const manifest = JSON.stringify({
      name: "greeting",
      version: "1.2.3",
      type: "module",
      exports: "./index.js",
    });
    const files = {
      "package.json": manifest,
      "index.js": 'export { hello } from "./words/hello.js";\n',
      "words/hello.js": 'export const hello = "Grüß Gott";\n',
    };
    await Deno.writeFile(`${cwd}/greeting.tgz`, tgz(files));
    await run(cwd, "npm", "install", "--no-audit", "--no-fund", "./greeting.tgz");
    const said = await run(
      cwd,
      "node",
      "--input-type=module",
      "-e",
      'console.log((await import("greeting")).hello)',
    );
    assert.equal(said, "Grüß Gott");
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
});

Deno.test(
  needsPython("pack: pip installs the wheel and finds every file as it was recorded", "ensurepip"),
  async () => {
    const cwd = await Deno.makeTempDir();
    try {
      const name = wheelName(ABOUT);
      await Deno.writeFile(
        `${cwd}/${name}`,
        wheel(ABOUT, { "greeting/__init__.py": 'hello = "Grüß Gott"\n' }),
      );
      await run(cwd, PYTHON, "-m", "venv", "env");
      await run(cwd, "env/bin/pip", "install", "--no-index", `./${name}`);
      assert.equal(
        await run(cwd, "env/bin/python", "-c", "import greeting; print(greeting.hello)"),
        "Grüß Gott",
      );
      const shown = await run(cwd, "env/bin/pip", "show", "--files", "greeting");
      assert.match(shown, /Version: 1\.2\.3\nSummary: Says hello\./);
      assert.match(shown, /greeting\/__init__\.py/);
    } finally {
      await Deno.remove(cwd, { recursive: true });
    }
  },
);
