/** The Python package: pip takes it from a running service, and it does there what it says. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { RELEASE } from "../../../lib/release.ts";
import { makePlace, platformKey, startService } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { needsPython, python, typeCheck } from "../../support/python.ts";
import { BUILD_PATIENCE_MS, runProgram } from "../../support/within.ts";
import { v1aCases } from "../js/v1a/cases.ts";

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
/** Prints the folder of the frameworks. The package itself is installed without them. */
const FRAMEWORKS =
  "import flask, django, fastapi, os; print(os.path.dirname(os.path.dirname(flask.__file__)))";
const MODULES = ["ensurepip", "mypy", "flask", "django", "fastapi", "uvicorn", "cryptography"];

Deno.test(
  needsPython("python: the wheel of a running service, in an empty environment", ...MODULES),
  async (t) => {
    const ports = { flask: freePort(), django: freePort(), fastapi: freePort() };
    await using place = await makePlace({
      PM_ALLOWED_TARGETS: Object.values(ports).map((port) => `127.0.0.1:${port}`).join(),
      PM_CONSOLE_HOST: "hooks.example.com",
    });
    await using _service = await startService(place.env);
    const service = `http://127.0.0.1:${place.env.PM_PORT}`, venv = `${place.folder}/venv`;
    const run = async (args: string[], env: Record<string, string> = {}): Promise<string> => {
      const { code, stdout, stderr } = await runProgram(`${venv}/bin/python`, args, {
        env,
        patienceMs: BUILD_PATIENCE_MS,
      });
      assert.equal(code, 0, stdout + stderr);
      return stdout;
    };
    const made = await python(["-m", "venv", venv]);
    assert.equal(made.code, 0, made.stdout + made.stderr);

    await t.step("pip installs it, and nothing else", async () => {
      const wheel = `${service}/pylota-${RELEASE}-py3-none-any.whl`;
      await run(["-m", "pip", "install", "--no-index", "--disable-pip-version-check", wheel]);
      assert.equal(await run(["-c", "import pylota; print(pylota.__version__)"]), `${RELEASE}\n`);
    });

    for (const rules of ["client_rules.py", "async_rules.py", "value_rules.py", "verify_rules.py"]) {
      await t.step(`the rules of ${rules}`, () => run(["-B", here(rules)]).then(() => {}));
    }

    const PYTHONPATH = (await python(["-c", FRAMEWORKS])).stdout.trim();
    await t.step("v1a: each case with cryptography, and a clear error without it", async () => {
      const cases = v1aCases(), CASES = JSON.stringify(cases);
      assert.equal(await run([here("v1a_cases.py")], { CASES, PYTHONPATH }), `${cases.length}\n`);
      const { stderr } = await runProgram(`${venv}/bin/python`, [here("v1a_cases.py")], { env: { CASES } });
      assert.match(stderr, /ImportError: Cannot verify with a public key .* `pip install cryptography`/);
      const requires = "from importlib.metadata import requires; print(*requires('pylota'))";
      assert.match(await run(["-c", requires]), /^cryptography>=[\d.]+; extra == "ed25519"\n$/);
    });

    await t.step("send, portal, verify and the adapters of three frameworks", async () => {
      const said = await run([here("round_trip.py")], {
        PYLOTA_URL: service,
        PYLOTA_KEY: await platformKey(place.env),
        PORTS: JSON.stringify(ports),
        PYTHONPATH,
      });
      assert.equal(said, "all received\n");
    });

    await t.step("its types hold, for itself and for who uses it", async () => {
      const installed = (await run(["-c", "import pylota; print(pylota.__path__[0])"])).trim();
      assert.deepEqual(
        (await typeCheck(installed, ["--ignore-missing-imports", "--follow-imports=skip"])).text,
        "",
      );
      const use = `${place.folder}/use.py`;
      await Deno.writeTextFile(
        use,
        `from pylota import Pylota
hooks = Pylota("pmk_test_x", url="https://hooks.example.com")
hooks.send("customer_42", "order.paid", {"amount": 1})["event"]
hooks.send("customer_42", {"amount": 1})
hooks.no_such_thing
`,
      );
      const { lines, text } = await typeCheck(use, ["--python-executable", `${venv}/bin/python`]);
      assert.deepEqual(lines, [4, 5], text);
    });
  },
);
