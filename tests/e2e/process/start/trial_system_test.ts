/** Keeping a trial's data as `docs/start/production.md` says, with the mistakes that come before it. */
import assert from "node:assert/strict";
import { commandsOf } from "../../../docs/support/readme.ts";
import { newSecrets } from "../../../actors/transfer/rows.ts";
import { expecting, makeApi } from "../support/api.ts";
import { makePlace, platformKey, portOf, run, spawn } from "../support/process.ts";

Deno.test("trial to production: every refusal names the secrets file, and the guide keeps the API key", async () => {
  await using place = await makePlace();
  const key = await platformKey(place.env), file = `${place.env.PM_STORE}.secrets.json`;
  const production = {
    ...place.env,
    PM_ENV: "production",
    PM_HOST: "127.0.0.1",
    PM_FIRST_KEY: "",
    PM_LOG: "info",
  };
  const mistakes: [Record<string, string>, string][] = [
    [{}, "serve"],
    [newSecrets(), "serve"],
    [newSecrets(), "keys create --level platform"],
    [newSecrets(), "doctor --skip dns,endpoints"],
  ];
  for (const [secrets, command] of mistakes) {
    const { code, stdout, stderr } = await run(
      "pylota-webhooks",
      { ...production, ...secrets },
      command.split(" "),
    );
    assert.equal(code, 1, command);
    assert.ok((stdout + stderr).includes(file), stdout + stderr);
    assert.doesNotMatch(stdout + stderr, /openssl/);
  }

  const envFile = `${place.folder}/.env`;
  const [exporting, creating, serving] =
    (await commandsOf("2. Keep the trial's data", "docs/start/production.md"))
      .map((line) =>
        /pylota-webhooks ([^>]*[^> ])/.exec(line)![1]!.split(" ").map((word) =>
          word === ".env" ? envFile : word
        )
      );
  await Deno.writeTextFile(envFile, (await run("pylota-webhooks", production, exporting!)).stdout);
  const created = await run("pylota-webhooks", production, [...creating!, "--json"]);
  await using service = spawn("pylota-webhooks", production, [...serving!, "--no-deliveries"]);
  for (const one of [key, JSON.parse(created.stdout).secret]) {
    await expecting(200, makeApi(await portOf(service), one)("GET", "/v1/tenants"));
  }
  await service.says(/"event":"deliveries_off"/);
});
