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

const URL = "postgres://pylota:pa#ss=wö@db.example.com/pylota?sslmode=require";
const CLEAN = `PM_PORT=8080\nPM_STORE=${URL}\n`;

Deno.test("env file: every way to save or type it gives the same variables", async () => {
  const utf16 = () => Buffer.from(`\uFEFF${CLEAN.replaceAll("\n", "\r\n")}`, "utf16le");
  const forms: [string, string | Uint8Array][] = [
    ["clean", CLEAN],
    ["no last line end", CLEAN.trimEnd()],
    ["Windows line ends", CLEAN.replaceAll("\n", "\r\n")],
    ["carriage returns alone", CLEAN.replaceAll("\n", "\r")],
    ["a final Ctrl-Z", `${CLEAN}\x1A`],
    ["a Ctrl-Z that ends the last line", `${CLEAN.trimEnd()}\x1A\r\n`],
    ["a byte order mark", `\uFEFF${CLEAN}`],
    ["UTF-16, as PowerShell writes it", utf16()],
    ["UTF-16 without a mark", utf16().subarray(2)],
    ["UTF-16, big-endian", utf16().swap16()],
    ["a comment in Windows-1252", Buffer.concat([Buffer.from("# für uns\n", "latin1"), Buffer.from(CLEAN)])],
    ["export, spaces and tabs", `export PM_PORT = 8080 \t\n\tPM_STORE=\t${URL} \n`],
    ["both kinds of quotes", `PM_PORT='8080'\nPM_STORE="${URL}"\n`],
    ["comments", `# ours\n\nPM_PORT=8080 # it's "free"\nPM_STORE="${URL}"# there\n`],
    ["empty values", `PM_HOST=\nPM_LOG= # later\nPM_ENV=""\n${CLEAN}`],
    ["the last of two", `PM_PORT=1\nPM_HOST=::\nPM_HOST=\n${CLEAN}`],
  ];
  for (const [form, file] of forms) {
    assert.deepEqual(await read(file), { PM_PORT: "8080", PM_STORE: URL }, form);
  }
});

Deno.test("env file: an application's own values pass, and quotes keep what they hold", async () => {
  const file =
    'PEM="one\nPM_PORT=1\n"\nURL=${HOST}/x\nPM_STORE=\'${a} # b\'\nPM_HOST="C:\\new\\"x"\nPM_LOG=a$b\n';
  assert.deepEqual(await read(file), {
    PEM: "one\nPM_PORT=1\n",
    URL: "${HOST}/x",
    PM_STORE: "${a} # b",
    PM_HOST: 'C:\\new"x',
    PM_LOG: "a$b",
  });
});

Deno.test("env file: what would be misread is refused with its line, and without its value", async () => {
  const faults: [string | Uint8Array, RegExp][] = [
    ["PM_STORE: hunter2", /line 2: .* as in YAML/],
    ["set PM_STORE=hunter2", /line 2: it begins with "set"/],
    ['SET "PM_STORE=hunter2"', /line 2: it begins with "set"/],
    ['$env:PM_STORE = "hunter2"', /line 2: .* PowerShell/],
    ['"PM_STORE=hunter2" ', /line 2: the whole line is in quotes/],
    ["declare -x PM_STORE=hunter2", /line 2: it has text before the name/],
    ["\x1APM_STORE=hunter2", /line 2: it has a Ctrl-Z/],
    [Buffer.from("PM_STORE=hunter2\r\n", "utf16le"), /line 2: .* appends UTF-16/],
    ["hunter2", /line 2: it is neither NAME=value/],
    ['PM_STORE="hunter2', /line 2: PM_STORE lacks its closing "/],
    ['PM_STORE="hunter2\nPM_HOST="::"', /line 2: PM_STORE has text behind its closing ", or lacks it/],
    ["PM_STORE='hunter2\nPM_HOST=::'", /line 2: PM_STORE lacks its closing '/],
    ["PM_STORE=“hunter2”", /line 2: PM_STORE is in quotes of the wrong kind/],
    ["pm_store=hunter2", /line 2: pm_store must be written PM_STORE/],
    ["PM_STORE=~/hunter2", /line 2: PM_STORE begins with ~/],
    ["PM_STORE=${hunter2}", /line 2: PM_STORE holds a \$ substitution/],
    ['PM_STORE="$hunter2"', /line 2: PM_STORE holds a \$ substitution/],
    ["PM_MASTER_KEY=$(cat hunter2)", /line 2: PM_MASTER_KEY holds a \$ substitution/],
    [Buffer.from("PM_STORE=hunter2ö", "latin1"), /line 2: PM_STORE is not UTF-8/],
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
  const mixed = Buffer.concat([Buffer.from("\uFEFF# first\n", "utf16le"), Buffer.from(CLEAN)]);
  await assert.rejects(read(mixed), /line 2: .* appended to a UTF-16 file/);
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
      [Buffer.from(CLEAN, "utf16le"), /does not read UTF-16/],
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
