/** One binary: `deno task compile` makes it, it answers `/ready`, reads a mail, and SIGTERM ends it with 0. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { expecting, makeApi, makeEndpoint, makeTenant } from "./support/api.ts";
import { makePlace, platformKey, Process, statusOf } from "./support/process.ts";
import { eventually, runProgram } from "../support/within.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
/** `deno compile` fetches the runtime for a binary from Deno's own server, which is no package registry. */
const NO_RUNTIME = /dns error|error sending request|denort|Connection refused|403 Forbidden/;

Deno.test("compile: the binary starts, answers /ready and the documentation, reads a large mail, and stops", async () => {
  await using place = await makePlace();
  const binary = `${place.folder}/pylota-webhooks`;
  const words = [...config.tasks.compile.matchAll(/'([^']*)'|(\S+)/g)].map((word) => word[1] ?? word[2]!);
  assert.deepEqual(words.slice(0, 2), ["deno", "compile"]);
  const args = words.slice(1).map((word) => word === "dist/pylota-webhooks" ? binary : word);
  const { code, stderr: said } = await runProgram(Deno.execPath(), args, { cwd: ROOT });
  if (code !== 0 && NO_RUNTIME.test(said)) {
    console.log(
      "skipped: deno compile cannot fetch its runtime here; set DENORT_BIN to a denort binary to run this",
    );
    return;
  }
  assert.equal(code, 0, said);
  const key = await platformKey(place.env);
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
  for (const path of ["/docs/guides/operate", "/client.tgz"]) {
    assert.equal(await statusOf(origin + path), 200, path);
  }
  const call = makeApi(place.env.PM_PORT!, key);
  const tenant = await makeTenant(call, "acme");
  const identity = { address: "a@x.example", display_name: "a" };
  const made = await expecting(201, call("POST", `/v1/tenants/${tenant}/identities`, identity));
  // So large that a thread reads it, whose file is in the binary, too.
  const mail = `From: b@x.example\r\n\r\n${"An ordinary line.\r\n".repeat(10_000)}`;
  const path = `/v1/identities/${made.identity.id}/messages`;
  await expecting(201, call("POST", path, mail, { "content-type": "message/rfc822" }));
  // And so is the sandbox.
  const { id } = await makeEndpoint(call, tenant, "https://hooks.acme.dev/in");
  await expecting(200, call("PUT", `/v1/webhooks/${id}/transformation`, { ready: "slack" }));
  assert.equal((await process.end("SIGTERM")).code, 0, process.output);
});
