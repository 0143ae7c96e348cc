/** What production does with a trial's store, and with a store that is missing. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { DEV_KEY } from "../../../actors/accounts/secrets/trial_remains.ts";
import { backupCommands } from "../../../cli/backup/command.ts";
import { makeApi } from "../../e2e/process/support/api.ts";
import { World } from "../transfer/support.ts";

const PRODUCTION = { PM_ENV: "production", PM_HOST: "127.0.0.1", PM_FIRST_KEY: "" };
const GENERATED = { PM_MASTER_KEY: "", PM_KEY_PEPPER: "", PM_HASH_KEY: "" };

Deno.test("production revokes the key of dev, and removes generated secrets, so no backup has them", async () => {
  await using world = new World();
  const { service, file, stop } = await world.start("trial", GENERATED);
  const dev = await createKey(service.services, DEV_KEY, null);
  const own = await createKey(service.services, { ...DEV_KEY, permissions: ["events:read"] }, null);
  await stop();
  await Deno.writeTextFile(`${file}.dev.json`, "{}");
  const text = await Deno.readTextFile(`${file}.secrets.json`),
    settings = { ...JSON.parse(text), ...PRODUCTION };
  const backUp = async (name: string, env = {}): Promise<boolean> => {
    assert.equal(
      (await world.run(backupCommands[0]!, [world.path(name)], { ...env, PM_STORE: file })).error,
      undefined,
    );
    return existsSync(`${world.path(name)}.secrets.json`);
  };
  assert.deepEqual([await backUp("of trial"), await backUp("before the start", settings)], [true, false]);

  const { port } = await world.start("trial", settings);
  const statusWith = async ({ secret }: typeof dev) =>
    (await makeApi(port, secret)("GET", "/v1/events")).status;
  assert.deepEqual([await statusWith(dev), await statusWith(own)], [401, 200]);
  assert.deepEqual([`${file}.secrets.json`, `${file}.dev.json`].filter(existsSync), []);
  await Deno.writeTextFile(`${file}.secrets.json`, text);
  assert.equal(await backUp("without the settings"), false);
});

Deno.test("production keeps a file of generated secrets that its settings name", async () => {
  await using world = new World();
  const { file, stop } = await world.start("trial", GENERATED), secrets = `${file}.secrets.json`;
  await stop();
  const files = Object.keys(GENERATED).map((name) => [`${name}_FILE`, secrets]);
  await world.start("trial", { ...PRODUCTION, ...GENERATED, ...Object.fromEntries(files) });
  assert.ok(existsSync(secrets));
});

Deno.test("in production a misspelt store is an error, and none is created", async () => {
  await using world = new World();
  await assert.rejects(world.start("misspelt", PRODUCTION), /there is none at .*misspelt\.db.*keys create/);
  assert.deepEqual([...Deno.readDirSync(world.folder)], []);
});
