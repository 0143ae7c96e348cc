/** The variables that name the service, and the help's first screen. */
import assert from "node:assert/strict";
import { Line } from "../../../../cli/command.ts";
import { connectionOf } from "../../../../cli/connection.ts";
import { inFolder } from "../../../support/folder.ts";
import { runLine } from "./support.ts";

const lineWith = (env: object): Line => new Line({}, [], { env: () => env } as never);

Deno.test("names: the URL and the key are cleaned, and a guessed name is not ignored", () => {
  const PYLOTA_URL = "https://new.example.com", PYLOTA_KEY = "new";
  const cases: [object, RegExp][] = [
    [{ PYLOTA_URL, PYLOTA_KEY }, /^new to https:..new\S+ null/],
    [{ "\uFEFFPYLOTA_URL": `"${PYLOTA_URL}"\r`, PYLOTA_KEY: "new\r" }, /^new to https:..new/],
    [{ PYLOTA_URL: `${PYLOTA_URL}/hooks/v1/`, PYLOTA_KEY }, /com.hooks null/],
    [{ PYLOTA_URL: `${PYLOTA_URL}/console/events?a=1`, PYLOTA_KEY }, /com null/],
    [{ PYLOTA_API_KEY: "x" }, /PYLOTA_KEY is not set.*PYLOTA_API_KEY is not read/],
    [{ PYLOTA_ULR: PYLOTA_URL, PYLOTA_KEY }, /did you mean PYLOTA_URL/],
  ];
  const outcomeOf = (env: object): string => {
    try {
      const { key, prefix, warning } = connectionOf(lineWith(env).env);
      return `${key} to ${prefix} ${warning}`;
    } catch (error) {
      return `${error} ${(error as { fix: string }).fix}`;
    }
  };
  for (const [env, expected] of cases) assert.match(outcomeOf(env), expected);
});

Deno.test("names: a command refuses another name for its service or store, from the shell and from a file", () =>
  inFolder(async (folder) => {
    let requests = 0;
    await using service = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      () => new Response(String(++requests)),
    );
    const PYLOTA_URL = `http://127.0.0.1:${service.addr.port}`, shell = { PYLOTA_URL, PYLOTA_KEY: "k" };
    const meant = {
      PM_URL: "PYLOTA_URL",
      PM_API_KEY: "PYLOTA_KEY",
      PM_API_KEY_FILE: "PYLOTA_KEY_FILE",
      PM_KV_PATH: "PM_STORE",
    };
    for (const [name, current] of Object.entries(meant)) {
      await Deno.writeTextFile(`${folder}/.env`, `${name}=x`);
      for (const command of ["tenants list", `listen ${PYLOTA_URL} --key k`, "doctor --api"]) {
        const ran = [
          await runLine({ ...shell, [name]: "x" }, command),
          await runLine(shell, `${command} --env-file ${folder}/.env`),
        ];
        for (const { code, out, err } of ran) {
          assert.equal(code, 1);
          assert.match(out + err, new RegExp(`${name} is not a variable .* did you mean ${current}\\?`));
        }
      }
    }
    assert.equal(requests, 0);
  }));

Deno.test("help: the daily jobs come first, and the API's word for endpoints leads to their commands and options", async () => {
  assert.match((await runLine({}, "--help")).out, /^.*\n\nDaily jobs.*\n {2}send TENANT TYPE \[DATA\]/);
  const { code, err } = await runLine({}, "webhooks rotate whk_1");
  assert.equal(code, 2);
  assert.match(err, /the nearest is "endpoints rotate"/);
  assert.match((await runLine({}, "alerts list --webhook whk_1")).err, /the nearest is --endpoint/);
});
