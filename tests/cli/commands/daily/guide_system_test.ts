/** The daily jobs of docs/operate/command.md as processes, with a real service, a pipe and `listen`. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { pathWithCommand } from "../../../docs/support/installed.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../../../e2e/process/support/process.ts";
import { ROOT } from "../../../support/runtime.ts";
import { type Ran, runProgram } from "../../../support/within.ts";

Deno.test("daily jobs: the guide's commands work, and listen brings a piped event to a local receiver", async () => {
  await using place = await makePlace();
  await using _service = await startService(place.env);
  const env = { PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const PATH = await pathWithCommand(place.folder);
  const shell = (script: string): Promise<Ran> =>
    runProgram("sh", ["-ec", script], { cwd: ROOT, env: { ...env, PATH } });
  const [, block] = /guide_system_test\.ts\n([^`]+)/.exec(
    await Deno.readTextFile(`${ROOT}docs/operate/command.md`),
  )!;
  const { stdout, stderr } = await shell(block!);
  assert.match(
    stdout,
    /is created[^]*token=[^]*accepted[^]*No incidents[^]*No endpoint has an incident/,
    stderr,
  );

  const received: [body: string, headers: Record<string, string>][] = [];
  await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    received.push([await request.text(), Object.fromEntries(request.headers)]);
    return new Response(null, { status: 202 });
  });
  const envFile = `${place.folder}/.env`;
  await Deno.writeTextFile(
    envFile,
    Object.entries(env).map((entry) => `export ${entry.join("=")}\r\n`).join(""),
  );
  const line =
    `listen 127.0.0.1:${receiver.addr.port}/hook --tenant customer_42 --body data --count 1 --json`;
  await using listener = spawn("pylota-webhooks", {}, [...line.split(" "), "--env-file", envFile]);
  await listener.says(/whsec_/);
  const piped = "echo '[1.10]' | pylota-webhooks send customer_42 demo.ping";
  assert.match((await shell(`${piped} || ${piped} -`)).stderr, /- reads standard input/);
  const ended = await listener.done(),
    [hello, webhook] = ended.stdout.trim().split("\n").map((one) => JSON.parse(one));
  assert.deepEqual([ended.code, webhook.answered, webhook.body], [0, 202, "[1.10]"]);
  assert.deepEqual(new Webhook(hello.secret).verify(...received[0]!), [1.1]);
});
