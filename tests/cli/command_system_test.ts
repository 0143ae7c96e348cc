/** What the command has beside its commands on stores and API: `--version`, `--env-file` and `serve`. */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { makeApi } from "../e2e/process/support/api.ts";
import {
  commandOf,
  makePlace,
  portOf,
  run,
  spawn,
  spawnUnread,
  statusOf,
  TEST_RUNTIME,
} from "../e2e/process/support/process.ts";
import { ended, eventually } from "../support/within.ts";

Deno.test("command: --version prints the release, and with --json the runtime", async () => {
  assert.deepEqual(await run("pylota-webhooks", {}, ["--version"]), {
    code: 0,
    stdout: `${config.version}\n`,
    stderr: "",
  });
  const { runtime } = JSON.parse((await run("pylota-webhooks", {}, ["--version", "--json"])).stdout);
  assert.match(runtime, TEST_RUNTIME === "node" ? /^Node 2\d\./ : /^Deno 2\./);
});

Deno.test("command: keys create and serve read --env-file; options win over the environment, and that over the file", async () => {
  await using place = await makePlace();
  const file = `${place.folder}/my settings.env`;
  const settings =
    `\uFEFFPM_STORE="${place.env.PM_STORE}"\r\nPM_LOG=off\r\nPM_PORT=1\r\nOTHER_APP=1\r\nNODE_EXTRA_CA_CERTS=a.pem\r\n`;
  await Deno.writeTextFile(file, settings);
  const created = await run("pylota-webhooks", {}, [
    "--env-file",
    file,
    "keys",
    "create",
    "--level",
    "platform",
    "--json",
  ]);
  assert.match(
    created.stderr,
    /^Ignoring NODE_EXTRA_CA_CERTS of --env-file: .* Set them in the environment\.\n$/,
  );
  await Deno.stat(place.env.PM_STORE!);

  await using service = spawn("pylota-webhooks", { PM_LOG: "info", PM_PORT: "2" }, [
    "serve",
    `--env-file=${file}`,
    "--port",
    "0",
  ]);
  const port = await portOf(service);
  assert.ok(Number(port) > 2);
  assert.equal((await makeApi(port, JSON.parse(created.stdout).secret)("GET", "/v1/tenants")).status, 200);
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});

Deno.test("command: a misspelt name or a broken line in --env-file stops the start", async () => {
  await using place = await makePlace();
  const file = `${place.folder}/.env`;
  const faults = [["PM_STOER=a.db", /PM_STOER .* did you mean PM_STORE\?/], [
    "PM_STORE a.db",
    /\.env, line 1: /,
  ]] as const;
  for (const [line, words] of faults) {
    await Deno.writeTextFile(file, line);
    const { code, stderr } = await run("pylota-webhooks", place.env, ["serve", "--env-file", file]);
    assert.equal(code, 1);
    assert.match(stderr, words);
  }
  await assert.rejects(Deno.stat(place.env.PM_STORE!), Deno.errors.NotFound);
});

Deno.test("command: keys create names its store, and backup a folder that is missing", async () => {
  await using place = await makePlace();
  const created = await run("pylota-webhooks", place.env, ["keys", "create", "--level", "platform"]);
  assert.ok(created.stdout.endsWith(`It is in the store ${place.env.PM_STORE}\n`), created.stdout);
  const { code, stderr } = await run("pylota-webhooks", place.env, [
    "backup",
    `${place.folder}/none/copy.db`,
  ]);
  assert.equal(code, 1);
  assert.match(stderr, /its folder does not exist/);
});

Deno.test("command: dev runs on when nobody reads its output, as behind head", async () => {
  await using place = await makePlace({ PM_LOG: "info" });
  const child = spawnUnread(commandOf("dev"), place.env), stderr = new Response(child.stderr).text();
  await child.stdout.cancel();
  try {
    // This file is written just before the greeting, which then meets the closed pipe.
    await eventually("it greets", () => Deno.stat(`${place.env.PM_STORE}.dev.json`).catch(() => null));
    assert.equal(await statusOf(`http://127.0.0.1:${place.env.PM_PORT}/ready`), 200);
  } finally {
    child.kill("SIGTERM");
  }
  const [{ code }, said] = await ended("dev stops", child, Promise.all([child.status, stderr]));
  assert.deepEqual({ code, said }, { code: 0, said: "" });
});
