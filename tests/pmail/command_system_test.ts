/** What the command has beside its commands on stores and API: `--version`, `--env-file` and `serve`. */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { makeApi } from "../process/support/api.ts";
import { makePlace, portOf, run, spawn, TEST_RUNTIME } from "../process/support/process.ts";

Deno.test("command: --version prints the release, and with --json the runtime", async () => {
  assert.deepEqual(await run("pmail", {}, ["--version"]), {
    code: 0,
    stdout: `${config.version}\n`,
    stderr: "",
  });
  const { runtime } = JSON.parse((await run("pmail", {}, ["--version", "--json"])).stdout);
  assert.match(runtime, TEST_RUNTIME === "node" ? /^Node 2\d\./ : /^Deno 2\./);
});

Deno.test("command: keys create and serve read --env-file; options win over the environment, and that over the file", async () => {
  await using place = await makePlace();
  const file = `${place.folder}/my settings.env`;
  const settings =
    `\uFEFFPM_STORE="${place.env.PM_STORE}"\r\nPM_LOG=off\r\nPM_PORT=1\r\nOTHER_APP=1\r\nNODE_EXTRA_CA_CERTS=a.pem\r\n`;
  await Deno.writeTextFile(file, settings);
  const created = await run("pmail", {}, [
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

  await using service = spawn("pmail", { PM_LOG: "info", PM_PORT: "2" }, [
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
    const { code, stderr } = await run("pmail", place.env, ["serve", "--env-file", file]);
    assert.equal(code, 1);
    assert.match(stderr, words);
  }
  await assert.rejects(Deno.stat(place.env.PM_STORE!), Deno.errors.NotFound);
});
