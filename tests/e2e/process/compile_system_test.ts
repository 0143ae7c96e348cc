/** One binary: `deno task compile` makes it, it answers `/ready`, reads a mail, and SIGTERM ends it with 0. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import config from "../../../deno.json" with { type: "json" };
import { expecting, makeApi, makeEndpoint, makeTenant } from "./support/api.ts";
import { makePlace, Process, statusOf } from "./support/process.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { startReceiver } from "./support/receiver.ts";
import { assertServesAssets } from "./support/served_assets.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const DENO_DIR: string = JSON.parse((await runProgram(Deno.execPath(), ["info", "--json"])).stdout).denoDir;
/**
 * `deno compile` needs the runtime `denort`, and would download it. The test runs where `DENORT_BIN` names one, or
 * where an earlier `deno task compile` has left it in Deno's cache.
 */
const ignore = !Deno.env.has("DENORT_BIN") &&
  !existsSync(`${DENO_DIR}/dl/release/v${Deno.version.deno}/denort-${Deno.build.target}.zip`);

Deno.test("compile: the binary starts, answers /ready and the documentation, reads a large mail, and stops", {
  ignore,
}, async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const binary = `${place.folder}/pylota-webhooks`;
  const args = ["task", "--eval", config.tasks.compile.replace("dist/pylota-webhooks", binary)];
  const { code, stderr: said } = await runProgram(Deno.execPath(), args, { cwd: ROOT });
  assert.equal(code, 0, said);
  const created = await runProgram(binary, ["keys", "create", "--level", "platform", "--json"], {
    env: place.env,
  });
  const key = JSON.parse(created.stdout).secret;
  const command = new Deno.Command(binary, {
    cwd: place.folder,
    clearEnv: true,
    env: place.env,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
  await using process = new Process(command.spawn());
  const origin = `http://127.0.0.1:${place.env.PM_PORT}`;
  await eventually("it is ready", async () => {
    assert.ok(!process.ended, process.output);
    return await statusOf(`${origin}/ready`) === 200;
  });
  await assertServesAssets(origin);
  const call = makeApi(place.env.PM_PORT!, key);
  const tenant = await makeTenant(call, "acme");
  const identity = { address: "a@x.example", display_name: "a" };
  const made = await expecting(201, call("POST", `/v1/tenants/${tenant}/identities`, identity));
  // So large that a thread reads it, whose file is in the binary, too.
  const mail = `From: b@x.example\r\n\r\n${"An ordinary line.\r\n".repeat(10_000)}`;
  const path = `/v1/identities/${made.identity.id}/messages`;
  await expecting(201, call("POST", path, mail, { "content-type": "message/rfc822" }));
  // And so is the sandbox.
  const { id } = await makeEndpoint(call, tenant, receiver.url("/in"));
  await expecting(200, call("PUT", `/v1/webhooks/${id}/transformation`, { ready: "slack" }));
  assert.equal((await process.end("SIGTERM")).code, 0, process.output);
});
