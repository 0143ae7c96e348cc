/** The command has one name and one pair of variables, and accepts everything that release 0.11.0 did. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { Line } from "../../../../cli/command.ts";
import { readLine } from "../../../../cli/read_line.ts";
import { loadCommand } from "../../../../cli/commands/load.ts";
import { readSecret } from "../../../../cli/commands/webhooks/secret_option.ts";
import { connectionOf } from "../../../../cli/connection.ts";
import { ENV_NAMES } from "../../../../runtimes/deno/environment.ts";
import { ROOT } from "../../../support/runtime.ts";
import { runLine } from "./support.ts";

const lineWith = (env: object, values: Line["values"] = {}): Line =>
  new Line(values, [], { env: () => env } as never);

Deno.test("names: every command, option, choice and variable of 0.11.0 is accepted", async () => {
  // One command a line, where `...` marks what may be repeated. The last line has the variables.
  const lines = readFileSync(new URL("interface_0.11.0.txt", import.meta.url), "utf8").trim().split("\n");
  assert.deepEqual(lines.pop()!.split(" ").filter((name) => !ENV_NAMES.includes(name)), []);
  for (const line of lines) {
    const [usage, ...options] = line.split(" --"),
      words = usage!.split(" "),
      command = (await loadCommand(words))?.command;
    assert.ok(command, usage);
    const args = words.slice(command.name.split(" ").length);
    for (const option of ["json", ...options]) {
      const [name, value = true] = option.split("="),
        { values } = readLine(command, [...args, `--${option}`]);
      assert.deepEqual(values[name!], option.endsWith("...") ? [value] : value, `${usage} --${option}`);
    }
  }
  assert.equal(
    readLine((await loadCommand(["alerts", "list"]))!.command, ["--webhook", "a"]).values.endpoint,
    "a",
  );
  for (const name of ["PMAIL_X", "PYLOTA_X"]) {
    assert.equal(await readSecret(lineWith({ [name]: "s" }, { "token-env": name }), "token"), "s");
  }
});

Deno.test("names: a key goes only to the URL of its own pair, and two pairs must name one service", () => {
  const PYLOTA_URL = "https://new.example.com",
    PM_URL = "https://old.example.com",
    PYLOTA_KEY = "new",
    PM_API_KEY = "old";
  const cases: [object, RegExp][] = [
    [{ PYLOTA_URL, PYLOTA_KEY }, /^new to https:..new\S+ null/],
    [{ "\uFEFFPYLOTA_URL": `"${PYLOTA_URL}"\r`, PYLOTA_KEY: "new\r" }, /^new to https:..new/],
    [{ PYLOTA_URL, PYLOTA_KEY, PM_URL, PM_API_KEY }, /PYLOTA_URL names another service/],
    [{ PYLOTA_URL, PM_API_KEY }, /PYLOTA_URL names another service/],
    [{ PYLOTA_URL: PM_URL, PYLOTA_KEY_FILE: "/absent", PM_URL, PM_API_KEY }, /^old to https:..old/],
    [{ PYLOTA_URL: `${PYLOTA_URL}/hooks/v1/`, PYLOTA_KEY }, /com.hooks null/],
    [{ PYLOTA_URL: `${PYLOTA_URL}/console/events?a=1`, PYLOTA_KEY }, /com null/],
    [{ PM_URL: `${PM_URL}/v1`, PM_API_KEY }, /com.v1 null/],
    [{ PYLOTA_KEY, PM_URL }, /PM_URL names another service/],
    [{ PYLOTA_URL, PYLOTA_KEY, PM_URL, PM_API_KEY: "" }, /PM_URL names another service/],
    [{ PYLOTA_URL, PYLOTA_KEY, PM_URL: `${PYLOTA_URL}/` }, /^new to https:..new/],
    [{ PYLOTA_API_KEY: "x" }, /PYLOTA_KEY is not set.*PYLOTA_API_KEY is not read/],
    [{ PYLOTA_ULR: PYLOTA_URL, PYLOTA_KEY }, /did you mean PYLOTA_URL/],
  ];
  const outcomeOf = (env: object): string => {
    try {
      const { key, prefix, warning } = connectionOf(lineWith(env).env);
      return `${key} to ${prefix} ${warning}`;
    } catch (error) {
      return `${error} ${(error as { fix: string }).fix}`;
    }
  };
  for (const [env, expected] of cases) assert.match(outcomeOf(env), expected);
});

/** A test's path and a prefix in a regular expression are not texts for users. */
const FORMER_NAME =
  /\bpmail\b|\bPMAIL_(?!\|)|\bPM_(URL|API_KEY)\b|(`|pylota-webhooks (-- )?)webhooks [a-z]|--webhook\b/;
/** The files that keep the former names working. */
const IMPLEMENTING =
  /^(cli\/names.ts|lib\/settings\/(config_vars|known_variables|setting_files|descriptions\/all).ts|ops\/(Containerfile|container\/command.sh))$/;

function* textFiles(folder: string): Generator<string> {
  for (const entry of readdirSync(ROOT + folder, { withFileTypes: true })) {
    if (/^(node_modules|released|__pycache__|\..*)$|\.(webp|png|woff2)$/.test(entry.name)) continue;
    if (entry.isDirectory()) yield* textFiles(`${folder}/${entry.name}`);
    else yield `${folder}/${entry.name}`;
  }
}

Deno.test("names: no text has a former name, except the list in docs/reference/command-line.md", () => {
  const folders = "actors bin cli clients docs examples lib ops routes runtimes service".split(" ");
  const paths = [
    "README.md",
    "SECURITY.md",
    ".env.example",
    "compose.yaml",
    ...folders.flatMap((one) => [...textFiles(one)]),
  ];
  const found = paths.filter((path) => {
    const text = readFileSync(ROOT + path, "utf8");
    return !IMPLEMENTING.test(path) &&
      FORMER_NAME.test(path === "docs/reference/command-line.md" ? text.split("## Former names")[0]! : text);
  });
  assert.deepEqual(found, []);
});

Deno.test("help: the daily jobs come first, and a former group shows its current commands", async () => {
  assert.match((await runLine({}, "--help")).out, /^.*\n\nDaily jobs.*\n {2}send TENANT TYPE \[DATA\]/);
  assert.match((await runLine({}, "webhooks --help")).out, /endpoints create/);
});
