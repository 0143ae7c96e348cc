/** A command names what it changes, and notices when the env file and the shell disagree on that. */
import assert from "node:assert/strict";
import { COMMANDS } from "../../cli/commands/all.ts";
import { FIRST_KEY } from "../e2e/process/support/process.ts";
import { inFolder } from "../support/folder.ts";
import { hosted } from "../support/hosted.ts";
import { runLine, terminalFor } from "./commands/daily/support.ts";

const decline = (): Promise<boolean> => Promise.resolve(false);

Deno.test("target: a change names URL and environment with any key, and a JSON error stays one value", async () => {
  await using h = await hosted({ PM_ENV_NAME: "Staging" });
  const url = `http://127.0.0.1:${h.env.PM_PORT}`, named = `Service: ${url} (environment: Staging)`;
  await h.endpoint("acme");
  const key = await h.call("POST", "/v1/keys", {
    name: "a",
    level: "platform",
    permissions: ["events:send"],
  });
  const env = { PYLOTA_URL: url, PYLOTA_KEY: key.body.secret };
  assert.equal((await runLine(env, "send acme order.paid {}")).err, `${named}\n`);
  assert.deepEqual(JSON.parse((await runLine(env, "send acme order.paid {} --json")).err), { notice: named });
  const withLogin = { ...env, PYLOTA_URL: url.replace("//", "//user:hunter2@") };
  assert.equal(
    (await runLine(withLogin, "send acme order.paid {}")).err,
    `${named}\nwarning: The user name and password in PYLOTA_URL are not sent.\n`,
  );
  const { error, notices } = JSON.parse((await runLine(env, "tenants delete acme --yes --json")).err);
  assert.deepEqual([error.code, notices], ["permission_denied", [named]]);
  assert.equal((await runLine({ ...env, PYLOTA_KEY: FIRST_KEY }, "tenants list")).err, "");
});

Deno.test("target: an older service, or a proxy that hides /health, does not stop a change", async () => {
  for (const health of [Response.json({ version: "0.12.0" }), new Response("<html>", { status: 403 })]) {
    await using service = terminalFor(
      ({ method }) => Promise.resolve(method === "GET" ? health : new Response(null, { status: 204 })),
      FIRST_KEY.replace("test", "live"),
    );
    assert.deepEqual(await service.run("keys revoke k"), {
      code: 0,
      out: "k is revoked\n",
      err: `Service: ${service.url} (environment: unknown; the key is for PM_ENV=production)\n`,
    });
  }
});

Deno.test("target: different services in env file and shell are asked about, or warned of in a script", () =>
  inFolder(async (folder) => {
    const changed: string[] = [];
    await using service = terminalFor(({ method, url }) => {
      if (method !== "GET") changed.push(new URL(url).pathname.split("/")[1]!);
      return Promise.resolve(Response.json({ data: [], next_cursor: null }));
    }, "");
    const a = `${service.url}/a`, b = `${service.url}/b`, shell = { PYLOTA_URL: a, PYLOTA_KEY: "hunter2a" };
    for (const [name, url] of Object.entries({ a, b })) await Deno.writeTextFile(`${folder}/${name}`, url);
    const cases: [file: string, shell: Record<string, string>, winner: string, warning?: RegExp][] = [
      [`PYLOTA_URL=${b}\nPYLOTA_KEY=hunter2b`, shell, "a", /line 1 names http.*\/b, .* calls http.*\/a\./],
      ["PYLOTA_KEY=hunter2b", shell, "a", /has another API key/],
      [`PYLOTA_URL=${b}\nPYLOTA_KEY=hunter2b`, { PM_URL: a, PM_API_KEY: "hunter2a" }, "a", /unset PM_URL/],
      [`PM_URL=${b}\nPM_API_KEY=hunter2b`, shell, "b", /shell's PYLOTA_URL names http.*\/a,/],
      [
        `PYLOTA_URL_FILE=${folder}/b`,
        { PYLOTA_URL_FILE: `${folder}/a`, PYLOTA_KEY: "k" },
        "a",
        /names http.*\/b/,
      ],
      [`PYLOTA_URL=${a}/v1/\nPYLOTA_KEY=hunter2a`, shell, "a"],
      [`PYLOTA_URL=${b}`, { PYLOTA_KEY: "k" }, "b"],
      ["PYLOTA_KEY=k\nPM_STORE=b.db", { PYLOTA_URL: a, PM_STORE: "a.db" }, "a"],
    ];
    for (const [file, env, winner, warning] of cases) {
      await Deno.writeTextFile(`${folder}/env`, file);
      const option = `--env-file ${folder}/env`, text = `keys revoke k ${option}`;
      for (const { code, err } of [await runLine(env, text), await runLine(env, `${text} --yes`, decline)]) {
        assert.deepEqual([code, changed.shift(), /hunter2/.test(err)], [0, winner, false], file);
        assert.match(err, warning ?? /^Service: .*\n$/);
      }
      const { code } = await runLine(env, text, decline);
      assert.deepEqual([code, changed.splice(0)], warning ? [1, []] : [0, [winner]], file);
      assert.match((await runLine(env, `keys list ${option}`, decline)).err, warning ?? /^$/);
    }
  }));

Deno.test("target: every command that changes a store or a database names it, and asks first", () =>
  inFolder(async (folder) => {
    await using unused = terminalFor(() => assert.fail("nothing connects"), "");
    const database = `${new URL(unused.url).host}/shop`;
    const env = { PM_STORE: `${folder}/a.db`, PM_OUTBOX: `postgres://u:hunter2@${database}` };
    await Deno.writeTextFile(`${folder}/env`, `PM_STORE=${folder}/b.db\nPM_OUTBOX=${env.PM_OUTBOX}2`);
    const option = `--env-file ${folder}/env`,
      created = await runLine(env, `keys create --level platform ${option}`);
    assert.match(
      created.err,
      /^Store: .*a\.db\nwarning: .*line 1 names another store, but the shell's PM_STORE wins/,
    );
    const reading = ["backup", "secrets export", "outbox status"];
    const rests: Record<string, string> = {
      "keys create": " --level platform",
      restore: ` ${folder}/c.db`,
      "store copy": ` --to ${folder}/c.db`,
      doctor: " --deep --skip dns,endpoints,smtp",
      "outbox drop": ` ${crypto.randomUUID()}`,
    };
    for (const { name, kind } of COMMANDS) {
      if (!["offline", "outbox"].includes(kind) || reading.includes(name)) continue;
      const shell = kind === "outbox" ? env : { ...env, PM_OUTBOX: "" };
      const { code, err } = await runLine(shell, `${name}${rests[name] ?? ""} ${option}`, decline);
      assert.match(err, /^(Store: \/.*\.db|Database: .*\/shop)\n.*Nothing was changed/, name);
      assert.deepEqual([code, /hunter2/.test(err)], [1, false]);
    }
    assert.match((await runLine(env, `secrets export ${option}`, decline)).err, /^warning: .*another store/);
    assert.equal((await runLine(env, `store thaw --store ${env.PM_STORE} ${option}`, decline)).code, 0);
  }));
