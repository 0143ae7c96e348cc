/** The command as a process: its questions on a pseudo-terminal, and the warnings of its other entry points. */
import assert from "node:assert/strict";
import {
  commandOf,
  FIRST_KEY,
  Process,
  run,
  spawnDeno,
  spawnUnread,
} from "../e2e/process/support/process.ts";
import { envWithoutSettings } from "../../tools/test/environment.ts";
import { hosted } from "../support/hosted.ts";
import { ROOT } from "../support/runtime.ts";
import { runProgram } from "../support/within.ts";
import { pmail, type Ran } from "./support.ts";

/** Types each answer when its question has appeared. */
async function onTerminal(env: object, args: string[], answers: string[]): Promise<Ran> {
  const words = [...commandOf("pylota-webhooks"), ...args].map((word) => `'${word}'`).join(" ");
  await using command = new Process(
    new Deno.Command("script", {
      args: ["-qfec", `exec ${words}`, "/dev/null"],
      cwd: ROOT,
      clearEnv: true,
      env: { ...envWithoutSettings(), ...env },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn(),
  );
  const keyboard = command.child.stdin.getWriter();
  try {
    for (const [i, answer] of answers.entries()) {
      await command.says(new RegExp(`(\\[y/N\\][^]*){${i + 1}}`));
      await keyboard.write(new TextEncoder().encode(answer));
    }
    return await command.done();
  } finally {
    await keyboard.close().catch(() => {});
  }
}

Deno.test("command: a terminal is asked before a change, and a script is stopped", async () => {
  await using h = await hosted({ PM_ENV_NAME: "Production" });
  const id = await h.endpoint("acme"), file = `${h.folder}/staging.env`;
  const env = { PYLOTA_URL: `http://127.0.0.1:${h.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  await Deno.writeTextFile(file, `PYLOTA_T=\${TOKEN}\n`);
  assert.equal((await pmail(env, "endpoints", "delete", id, "--env-file", file)).code, 2);
  const cases: [answers: string[], code: number, status: number][] = [
    [["\n"], 1, 200],
    [["\x04"], 1, 200],
    [["Yes\n"], 0, 404],
  ];
  for (const [answers, expected, status] of cases) {
    const { code, stdout } = await onTerminal(env, ["endpoints", "delete", id, "--env-file", file], answers);
    assert.match(stdout, /Service: .*Production\)\r\n.*cannot be restored.* Continue\? \[y\/N\]/);
    assert.deepEqual([code, (await h.call("GET", `/v1/webhooks/${id}`)).status], [expected, status], stdout);
  }
});

Deno.test("command: the start task names an option that it ignores, and pylota listen refuses one", async () => {
  const started = await run("start", { PM_PORT: "invalid" }, ["--port=1"], { runtime: "deno" });
  assert.match(started.stderr, /^warning: --port has no effect/);
  await using listen = spawnDeno(
    "run -E clients/cli/pylota.js listen 3000 --events a --events b --tenant a --tenant b".split(" "),
    {},
  );
  assert.match((await listen.done()).stderr, /^--tenant is given more than once/);
});

Deno.test("command: a key that the env file takes from a pipe is read once, and is no conflict", async () => {
  await using h = await hosted();
  const file = `${h.folder}/a.env`, pipe = `${h.folder}/key`;
  await Deno.writeTextFile(file, `PYLOTA_KEY_FILE=${pipe}`);
  await runProgram("mkfifo", [pipe]);
  await using _writer = new Process(spawnUnread(["sh", "-c", `echo ${FIRST_KEY} > ${pipe}`], {}));
  const { code, stderr } = await pmail(
    { PYLOTA_URL: `http://127.0.0.1:${h.env.PM_PORT}` },
    "status",
    "--env-file",
    file,
  );
  assert.deepEqual([code, stderr], [0, ""]);
});
