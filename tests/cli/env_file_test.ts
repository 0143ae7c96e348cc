/** `--env-file`: a file means the same however it was saved, or is refused with its line. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  addVariables,
  checkNodeEnvFiles,
  EnvFileError,
  readEnvFiles,
  takeEnvFiles,
} from "../../cli/env_file.ts";
import { inFolder } from "../support/folder.ts";

async function read(...files: (string | Uint8Array)[]) {
  let variables = {};
  await inFolder(async (folder) => {
    const paths = files.map((_, i) => `${folder}/${i}.env`);
    for (const [i, file] of files.entries()) await Deno.writeFile(paths[i]!, Buffer.from(file as string));
    variables = readEnvFiles(paths).variables;
  });
  return variables;
}

const URL = "postgres://pylota:pa$s=wö@db.example.com/pylota?sslmode=require";
const CLEAN = `PM_PORT=8080\nPM_STORE=${URL}\n`;

Deno.test("env file: every way to save or type it gives the same variables", async () => {
  const forms: [string, string | Uint8Array][] = [
    ["clean", CLEAN],
    ["no last line end", CLEAN.trimEnd()],
    ["Windows line ends", CLEAN.replaceAll("\n", "\r\n")],
    ["carriage returns alone", CLEAN.replaceAll("\n", "\r")],
    ["a byte order mark", `\uFEFF${CLEAN}`],
    ["export, spaces and tabs", `export\tPM_PORT =\u00a08080 \t\n\tPM_STORE=\t${URL} \n`],
    ["both kinds of quotes", `PM_PORT='8080'\nPM_STORE="${URL}"\n`],
    ["comments", `# ours\n\nPM_PORT=8080\u00a0 # it's "free"\nPM_STORE="${URL}"# there\n`],
    ["empty values", `PM_HOST=\nPM_LOG= # later\nPM_ENV=""\n${CLEAN}`],
    ["the last of two", `PM_PORT=1\nPM_HOST=::\nPM_HOST=\n${CLEAN}`],
  ];
  for (const [form, file] of forms) {
    assert.deepEqual(await read(file), { PM_PORT: "8080", PM_STORE: URL }, form);
  }
});

Deno.test("env file: an application's own values pass, and quotes keep what they hold", async () => {
  const file =
    'PEM="one\nPM_PORT=1\n"\nURL=${HOST}/x\nPM_STORE=\'${a} # b\'\nAPP=p#ss\nPM_ENV="p#ss"\nPM_HOST=C:\\new\nPM_LOG=a$b\n';
  assert.deepEqual(await read(file), {
    PEM: "one\nPM_PORT=1\n",
    URL: "${HOST}/x",
    PM_STORE: "${a} # b",
    APP: "p#ss",
    PM_ENV: "p#ss",
    PM_HOST: "C:\\new",
    PM_LOG: "a$b",
  });
});

Deno.test("env file: what would be misread is refused with its line, and without its value", async () => {
  const faults: [string | Uint8Array, RegExp][] = [
    ...[
      "hunter2",
      "=hunter2",
      "PM_STORE: hunter2",
      "set PM_STORE=hunter2",
      '$env:PM_STORE = "hunter2"',
      '"PM_STORE=hunter2" ',
    ].map((line): [string, RegExp] => [line, /line 2: it is neither NAME=value/]),
    ['A="one\ntwo"\r\n\rhunter2', /line 5: it is neither NAME=value/],
    ["APP=hunter2\x1A", /line 2: it has a control character/],
    [
      Buffer.from("PM_STORE=hunter2\r\n", "utf16le"),
      /at line 2, .* encoding may be UTF-16.* Save it as UTF-8/,
    ],
    ['APP="hunter2\nPM_HOST=::', /line 2: APP lacks its closing "/],
    ['APP="hunter2\nPM_HOST="::"', /line 2: APP lacks its closing ", or has text behind it/],
    ["PM_STORE='hunter2\nPM_HOST=::'", /line 2: PM_STORE lacks its closing '/],
    ...["hunter2#x", "#hunter2", '"C:\\new\\hunter2"', "`hunter2`"].map((value): [string, RegExp] => [
      `PM_STORE=${value}`,
      /line 2: PM_STORE would be cut off or changed/,
    ]),
    ['PM_STORE="hunter2\\"x"', /line 2: PM_STORE .* backslash.* single quotes/],
    ["PM_STORE=“hunter2”", /line 2: PM_STORE is in quotes of the wrong kind/],
    ["pm_store=hunter2", /line 2: pm_store must be written PM_STORE/],
    ["pm_kv_path=hunter2", /line 2: pm_kv_path must be written PM_STORE/],
    ["PM_STORE=~/hunter2", /line 2: PM_STORE begins with ~/],
    ["PM_STORE=${hunter2}", /line 2: PM_STORE holds a \$ substitution/],
    ['PM_STORE="$hunter2"', /line 2: PM_STORE holds a \$ substitution/],
    ["PM_MASTER_KEY=$(cat hunter2)", /line 2: PM_MASTER_KEY holds a \$ substitution/],
    [Buffer.from("PM_STORE=hunter2ö", "latin1"), /not UTF-8 text at line 2/],
  ];
  for (const [line, words] of faults) {
    await assert.rejects(
      read(Buffer.concat([Buffer.from("# first\n"), Buffer.from(line as string)])),
      (error) => {
        assert.ok(error instanceof EnvFileError);
        assert.match(error.message, words);
        assert.doesNotMatch(error.message, /hunter2/);
        return true;
      },
    );
  }
  assert.throws(() => readEnvFiles(["/no/such.env"]), /Cannot read \/no\/such\.env: there is no such file/);
  assert.throws(() => readEnvFiles(["/"]), /it is a folder/);
});

Deno.test("env file: a later file wins, and the environment wins over all unless its value is empty", async () => {
  const variables = await read("PM_PORT=1\nPM_LOG=warn\nPM_ENV=test\n", "PM_PORT=2\n");
  const env = { PM_LOG: "off", PM_ENV: "" };
  assert.deepEqual(addVariables(variables, env), ["PM_PORT", "PM_ENV"]);
  assert.deepEqual(env, { PM_PORT: "2", PM_LOG: "off", PM_ENV: "test" });
});

Deno.test("env file: the option is taken wherever it stands, but not behind --", () => {
  assert.deepEqual(takeEnvFiles(["--env-file", "a", "backup", "--env-file=b", "--", "--env-file", "c"]), {
    paths: ["a", "b"],
    rest: ["backup", "--", "--env-file", "c"],
  });
  const bare = ["doctor", "--env-file", "--json"];
  assert.deepEqual(takeEnvFiles(bare), { paths: [], rest: bare });
});

Deno.test("env file: one that Node's own option has misread is refused with the cause", () =>
  inFolder(async (folder) => {
    const path = `${folder}/.env`;
    const misread: [Uint8Array, RegExp][] = [
      [Buffer.from(CLEAN, "utf16le"), /encoding may be UTF-16/],
      [Buffer.from(`# ours\n${CLEAN}`.replaceAll("\n", "\r")), /end in CR alone/],
    ];
    for (const [bytes, cause] of misread) {
      await Deno.writeFile(path, bytes);
      assert.throws(() => checkNodeEnvFiles(["--env-file", path]), cause);
      assert.throws(() => checkNodeEnvFiles([`--env-file-if-exists=${path}`]), cause);
    }
    await Deno.writeTextFile(path, `\uFEFF${CLEAN.replaceAll("\n", "\r\n")}`);
    checkNodeEnvFiles([`--env-file=${path}`, `--env-file-if-exists=${folder}/missing`]);
  }));
