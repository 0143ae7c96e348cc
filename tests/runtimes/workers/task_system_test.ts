/** `deno task start:workers`, as docs/operate/workers.md describes it. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { blocksOf } from "../../docs/support/blocks.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, run, spawn, statusOf } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";

Deno.test("start:workers: it delivers with the settings of environment and file, and leaves no process", async () => {
  assert.ok(
    (await blocksOf("docs/operate/workers.md")).some(({ code }) => code.endsWith(" task start:workers\n")),
  );
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_FIRST_KEY: FIRST_KEY });
  const { env, folder } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
  await Deno.writeTextFile(`${folder}/.env`, `\ufeffPM_ALLOWED_TARGETS="${receiver.target}"\r\n`);
  const task = spawn("start:workers", { ...env, PM_STORE: `${folder}/my "data" ü` }, [
    "--env-file",
    `${folder}/.env`,
  ]);
  try {
    await task.says(/Workers in workerd: http:\/\/127\.0\.0\.1:\d+\/console/);
    const tenant = await makeTenant(call, "acme");
    receiver.secrets.set("/in", (await makeEndpoint(call, tenant, receiver.url("/in"))).secret);
    await expecting(201, call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }));
    assert.equal((await eventually("it arrives", () => receiver.arrivals[0])).error, null);
    assert.ok(existsSync(`${folder}/my "data" ü/Engine`));
    const second = await run("start:workers", { PM_PORT: "0", PM_STORE: `${folder}/my "data" ü` });
    assert.deepEqual([second.code, /another start:workers runs on it/.test(second.stderr)], [1, true]);
  } finally {
    assert.equal((await task.end("SIGTERM")).code, 0, task.output);
  }
  assert.equal(await statusOf(`http://127.0.0.1:${env.PM_PORT}/health`), null);
});

Deno.test("start:workers: what it cannot use ends it with 1, and is named", async () => {
  await using place = await makePlace();
  const { env, folder } = place;
  await Deno.writeTextFile(`${folder}/old.db`, "");
  using taken = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const CASES: [Record<string, string>, RegExp][] = [
    [{ PM_STORE: `${folder}/old.db` }, /PM_STORE names the file .*old\.db/],
    [{ PM_PORT: "eighty" }, /PM_PORT must be a whole number/],
    [{ PM_PORT: String(taken.addr.port) }, /Cannot listen on 127\.0\.0\.1:\d+/],
    [
      { PM_EGRESS_PROXY: "http://proxy.example.com:3128" },
      /PM_EGRESS_PROXY must not be set on Cloudflare Workers/,
    ],
  ];
  for (const [more, words] of CASES) {
    const { code, stderr } = await run("start:workers", { ...env, ...more });
    assert.equal(code, 1, stderr);
    assert.match(stderr, words);
    assert.doesNotMatch(stderr, /^\s+at /m);
  }
});
