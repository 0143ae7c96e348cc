/** A command names what it changes, and refuses when the env file and the shell disagree on that. */
import assert from "node:assert/strict";
import { COMMANDS } from "../../cli/commands/all.ts";
import { PREVIOUS_RELEASE } from "../../migrations/previous_release.ts";
import { FIRST_KEY } from "../e2e/process/support/process.ts";
import { inFolder } from "../support/folder.ts";
import { hosted } from "../support/hosted.ts";
import { runLine, terminalFor } from "./commands/daily/support.ts";

const agree = (): Promise<boolean> => Promise.resolve(true);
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
    `warning: The user name and password in PYLOTA_URL are not sent.\n${named}\n`,
  );
  const { error, notices } = JSON.parse((await runLine(env, "tenants delete acme --yes --json")).err);
  assert.deepEqual([error.code, notices], ["permission_denied", [named]]);
  assert.equal((await runLine({ ...env, PYLOTA_KEY: FIRST_KEY }, "tenants list")).err, "");
});

Deno.test("target: a proxy that hides /health does not stop a change", async () => {
  await using service = terminalFor(
    ({ method }) => Promise.resolve(new Response(null, { status: method === "GET" ? 403 : 204 })),
    FIRST_KEY.replace("test", "live"),
  );
  assert.deepEqual(await service.run("keys revoke k --yes"), {
    code: 0,
    out: "k is revoked\n",
    err: `Service: ${service.url} (environment: unknown; the key is for PM_ENV=production)\n`,
  });
});

Deno.test("target: a service before the previous release is refused before any other request", async () => {
  let version = "0.9.0";
  const paths = new Set<string>();
  await using service = terminalFor(({ url }) => {
    paths.add(new URL(url).pathname);
    return Promise.resolve(Response.json({ version, data: [], next_cursor: null }));
  }, FIRST_KEY);
  for (const line of ["tenants list", "status", "keys revoke k --yes", "doctor --api"]) {
    const { code, out, err } = await service.run(line);
    assert.equal(code, 1, line);
    assert.match(out + err, /it runs release 0\.9\.0, .*Upgrade the service first/s, line);
  }
  assert.deepEqual([...paths], ["/health"]);
  version = PREVIOUS_RELEASE;
  assert.equal((await service.run("tenants list")).code, 0);
});

Deno.test("target: different services in env file and shell are refused, even with --yes", () =>
  inFolder(async (folder) => {
    const changed: string[] = [];
    await using service = terminalFor(({ method, url }) => {
      if (method !== "GET") changed.push(new URL(url).pathname.split("/")[1]!);
      return Promise.resolve(Response.json({ data: [], next_cursor: null }));
    }, "");
    const a = `${service.url}/a`, b = `${service.url}/b`, shell = { PYLOTA_URL: a, PYLOTA_KEY: "hunter2a" };
    for (const [name, url] of Object.entries({ a, b })) await Deno.writeTextFile(`${folder}/${name}`, url);
    const cases: [file: string, shell: Record<string, string>, outcome: string | RegExp][] = [
      [`PYLOTA_URL=${b}\nPYLOTA_KEY=hunter2b`, shell, /line 1 names http.*\/b, .* names http.*\/a\./],
      ["PYLOTA_KEY=hunter2b", shell, /has another API key/],
      [`PYLOTA_URL=${b}\nPYLOTA_KEY=hunter2b`, { PYLOTA_KEY: "hunter2a" }, /has another API key/],
      [`PYLOTA_URL_FILE=${folder}/b`, { PYLOTA_URL_FILE: `${folder}/a`, PYLOTA_KEY: "k" }, /names http.*\/b/],
      [`PYLOTA_URL=${a}\nPYLOTA_URL=${b}`, { PYLOTA_KEY: "k" }, /line 2: PYLOTA_URL has another value in/],
      [`PYLOTA_URL=${a}/v1/\nPYLOTA_KEY=hunter2a`, shell, "a"],
      [`PYLOTA_URL=${b}`, { PYLOTA_KEY: "k" }, "b"],
      ["PYLOTA_URL=\nPYLOTA_KEY=", shell, /line 1 does not name http/],
      ["PM_STORE=b.db\nPM_PORT=9", shell, /line 2 does not name http/],
      ["PM_PUBLIC_URL=http://localhost:9", shell, /line 1 does not name http/],
      [
        "PM_PUBLIC_URL=https://b.invalid",
        { ...shell, PYLOTA_URL: "https://a.invalid" },
        /does not name https/,
      ],
      [`PM_PUBLIC_URL=https://a.invalid\nPM_PORT=${new URL(a).port}\nPYLOTA_KEY=`, shell, "a"],
      ["PYLOTA_KEY=k\nPM_STORE=b.db", { PYLOTA_URL: a, PM_STORE: "a.db" }, "a"],
    ];
    for (const [file, env, outcome] of cases) {
      await Deno.writeTextFile(`${folder}/env`, file);
      const option = `--env-file ${folder}/env`, text = `keys revoke k ${option}`;
      for (const [words, ask] of [[`${text} --yes`], [text, agree], [`keys list ${option}`]] as const) {
        const { code, err } = await runLine(env, words, ask), written = changed.splice(0);
        assert.doesNotMatch(err, /hunter2/);
        if (typeof outcome === "string") {
          assert.deepEqual([code, written], [0, words.startsWith(text) ? [outcome] : []], file);
        } else {
          assert.deepEqual([code, written], [1, []], file);
          assert.match(err, outcome);
        }
      }
    }
    await Deno.writeTextFile(`${folder}/other`, `PYLOTA_URL=${b}`);
    await Deno.writeTextFile(`${folder}/env`, `PYLOTA_URL=${a}\nPYLOTA_KEY=k`);
    const both = await runLine({}, `keys revoke k --yes --env-file ${folder}/env --env-file ${folder}/other`);
    assert.deepEqual([both.code, changed], [1, []]);
    assert.match(both.err, /other, line 1: PYLOTA_URL has another value in .*env, line 1/);
  }));

Deno.test("target: a script needs --yes for each command that destroys something, and a person is asked", async () => {
  let changes = 0;
  await using service = terminalFor(({ method }) => {
    if (method !== "GET") changes++;
    return Promise.resolve(Response.json({ count: 0, under_way: 0 }));
  }, "k");
  const env = { PYLOTA_URL: service.url, PYLOTA_KEY: "k" }, endpoint = "whk_01K6F5CYZG0000000000000000";
  const lines = [
    "keys revoke k",
    "dlq discard d",
    `cancel --endpoint ${endpoint}`,
    `cancel --endpoint ${endpoint} --since 2h`,
    `endpoints delete ${endpoint}`,
    "tenants delete acme",
    "types delete a",
    "events erase e",
    "events erase-owner o --tenant acme",
  ];
  for (const text of lines) {
    const script = await runLine(env, text), person = await runLine(env, text, decline);
    assert.deepEqual([script.code, person.code, changes], [2, 1, 0], text);
    assert.match(script.err, /--yes is needed/);
    assert.deepEqual([(await runLine(env, `${text} --yes`)).code, changes--], [0, 1], text);
  }
});

Deno.test("target: every command refuses two stores or two databases, unless an option names one", () =>
  inFolder(async (folder) => {
    await using unused = terminalFor(() => assert.fail("nothing connects"), "");
    const database = `${new URL(unused.url).host}/shop`;
    const env = {
      PM_PORT: "0",
      PM_HOST: "127.0.0.1",
      PM_STORE: `${folder}/a.db`,
      PM_OUTBOX: `postgres://u:hunter2@${database}`,
    };
    await Deno.writeTextFile(`${folder}/env`, `PM_STORE=${folder}/b.db\nPM_OUTBOX=${env.PM_OUTBOX}2`);
    const option = `--env-file ${folder}/env`;
    const rests: Record<string, string> = {
      "keys create": " --level platform",
      backup: ` ${folder}/c.db`,
      restore: ` ${folder}/c.db`,
      "store copy": ` --to ${folder}/c.db`,
      doctor: " --deep --skip dns,endpoints,smtp",
      "outbox drop": ` ${crypto.randomUUID()}`,
    };
    for (const { name, kind } of COMMANDS) {
      if (!["offline", "outbox", "service"].includes(kind) && name !== "relay") continue;
      const shell = kind === "outbox" || name === "relay" ? env : { ...env, PM_OUTBOX: "" };
      const { code, err } = await runLine(shell, `${name}${rests[name] ?? ""} ${option} --yes`, agree);
      assert.match(
        err,
        /^pylota-webhooks: Cannot choose the (store|database): .*line \d names another/,
        name,
      );
      assert.deepEqual([code, /hunter2/.test(err)], [1, false]);
    }
    assert.deepEqual((await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name), ["env"]);
    const created = await runLine({ PM_STORE: env.PM_STORE }, "keys create --level platform");
    assert.match(created.err, /^Store: .*a\.db\n$/);
    assert.equal((await runLine(env, `store thaw --store ${env.PM_STORE} ${option}`, decline)).code, 0);
  }));

Deno.test("target: the env file of another environment changes nothing", () =>
  inFolder(async (folder) => {
    await using h = await hosted({ PM_ENV_NAME: "Production" });
    await h.endpoint("acme");
    const env = { PYLOTA_URL: `http://127.0.0.1:${h.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
    for (const [name, code, status] of [["staging", 1, 200], ["production", 0, 404]] as const) {
      await Deno.writeTextFile(`${folder}/env`, `PM_ENV_NAME=${name}`);
      const ran = await runLine(env, `tenants delete acme --yes --env-file ${folder}/env`);
      assert.deepEqual([ran.code, (await h.call("GET", "/v1/tenants/acme")).status], [code, status], ran.err);
    }
  }));
