/** Sources in the commands. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { sourceKeys } from "../../../lib/store/rows/sources.ts";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { hosted } from "../../support/hosted.ts";
import { eventually } from "../../support/within.ts";
import { runLine } from "./daily/support.ts";

async function start(settings: Record<string, string> = {}) {
  const h = await hosted(settings), origin = `http://127.0.0.1:${h.env.PM_PORT}`;
  const shell: Record<string, string> = { PYLOTA_URL: origin, PYLOTA_KEY: FIRST_KEY };
  async function run(text: string, expected = 0): Promise<string> {
    const { code, out, err } = await runLine(shell, text);
    assert.equal(code, expected, `${text}: ${out}${err}`);
    return text.endsWith("--json") ? out : out + err;
  }
  /** The status that GitHub would get. */
  async function push(url: string, secret: string, more = {}): Promise<number> {
    const headers = {
      ...more,
      "content-type": "application/json",
      "x-github-event": "push",
      "x-hub-signature-256": `sha256=${createHmac("sha256", secret).update("{}").digest("hex")}`,
    };
    h.skippedMs += 1_000; // past the cache of sources
    const response = await fetch(origin + new URL(url, origin).pathname, {
      method: "POST",
      headers,
      body: "{}",
      signal: AbortSignal.timeout(30_000),
    });
    await response.body?.cancel();
    return response.status;
  }
  return Object.assign(h, {
    shell,
    run,
    push,
    json: async (text: string) => JSON.parse(await run(`${text} --json`)),
  });
}

const CREATE = "sources create github --tenant ours";

Deno.test("sources: one command forwards a provider's webhooks, and the others manage the source", async () => {
  await using s = await start();
  const { id, url, webhook } = await s.json(`${CREATE} --url ${s.receiver.url("/in")} --events github.push`);
  assert.deepEqual(webhook.events, ["github.push"]);
  assert.match(await s.run("sources show github"), /\/in\/.*503 until you run: .*Secret in the webhook's/s);
  await Deno.writeTextFile(`${s.folder}/a`, "\ufeffone\r\n");
  await Deno.writeTextFile(`${s.folder}/b`, "two\n");
  await s.run(`sources update github --secret-file ${s.folder}/a --secret-file ${s.folder}/b`);
  assert.deepEqual([await s.push(url, "one"), await s.push(url, "two"), await s.push(url, "x")], [
    200,
    200,
    401,
  ]);
  await eventually("both arrive", () => s.receiver.accepted().length === 2);

  s.shell.PYLOTA_NEW = "three";
  await s.run(`sources update ${id} --secret-env PYLOTA_NEW`);
  const rotated = await s.json("sources rotate-url github --overlap-hours 0");
  assert.deepEqual([await s.push(url, "three"), await s.push(rotated.url, "three")], [404, 200]);
  assert.match(await s.run("sources rotate-url github"), /^old url +works until/m);
  assert.match(await s.run("sources rotate-url github --overlap-hours 0"), /The old URL no longer works/);
  assert.match(await s.run("sources list"), /^src_\w+ +github +github +ours +1 +\w+ +\w+ +2$/m);

  assert.match(await s.run(`endpoints test ${webhook.id}`), /no provider signature/);
  assert.doesNotMatch(await s.run(`endpoints update ${webhook.id} --unset source`), /^source/m);
  assert.match(await s.run(`endpoints update ${webhook.id} --source github`), /^source +github$/m);
  assert.match(await s.run("sources delete github --yes", 1), /endpoints first/);
  await s.run(`endpoints delete ${webhook.id} --yes`);
  assert.deepEqual(await s.json("sources delete github --yes"), { id, deleted: true });
});

Deno.test("sources: --source stays EventBridge's field for an endpoint with that destination", async () => {
  await using s = await start();
  await s.run(CREATE);
  const create = "endpoints create --tenant ours --source github", url = s.receiver.url("/");
  assert.equal((await s.json(`${create} --url ${url}`)).source, "github");
  const keys = "--access-key-id AKIAEXAMPLE --secret-access-key example-secret";
  const bus = await s.json(`${create} --destination eventbridge --endpoint-url ${url} ${keys}`);
  assert.deepEqual([bus.source, bus.destination.source], [undefined, "github"]);
  assert.equal((await s.json(`endpoints update ${bus.id} --source shop`)).destination.source, "shop");
});

Deno.test("sources: --internal admits a listed private handler in the same command", async () => {
  await using s = await start({ PM_INTERNAL_TARGETS: "127.0.0.9:3000" });
  const url = "http://127.0.0.9:3000/in";
  const create = (name: string, url: string, code: number) =>
    s.run(`sources create ${name} --tenant ours --url ${url} --internal`, code);
  const isOpen = async () => (await s.get("/v1/tenants/ours")).policy.internal_targets;
  const unlisted = "http://127.0.0.9:3001/in";
  assert.match(await create("stripe", unlisted, 1), /tenant ours did not exist.*No source was created/s);
  assert.equal(await isOpen(), false, "a refusal restores the policy");
  const said = await create("stripe", url, 0);
  assert.ok(said.includes(`forwards the events to ${url}`), said);
  assert.match(said, /tenant ours may now call PM_INTERNAL_TARGETS/);
  assert.doesNotMatch(said, /did not exist/);
  await create("slack", unlisted, 1);
  assert.equal(await isOpen(), true, "a refusal leaves on what was on");
});

Deno.test("sources: a refused --internal leaves on what PM_DEFAULT_POLICY gave the new tenant", async () => {
  const PM_DEFAULT_POLICY = '{"internal_targets":true}';
  await using s = await start({ PM_INTERNAL_TARGETS: "127.0.0.9:3000", PM_DEFAULT_POLICY });
  await s.run("sources create stripe --tenant ours --url http://127.0.0.9:3001/in --internal", 1);
  assert.equal((await s.get("/v1/tenants/ours")).policy.internal_targets, true);
});

Deno.test("sources: the commands explain each refusal", async () => {
  await using s = await start();
  const { url } = await s.json(`${CREATE} --secret one`),
    other = await s.json("sources create slack --tenant ours");
  for (const id of ["d1", "d2"]) assert.equal(await s.push(url, "x", { "x-github-delivery": id }), 401);
  assert.equal(await s.push(other.url, "x"), 503);
  const shown = await s.run("sources show github");
  assert.match(shown, /last refusals:\n.* 401 .*\(id d2\): .*the secret is probably wrong/);
  assert.doesNotMatch(shown, /no secret yet/);
  assert.match(await s.run("events trace d1", 1), /it was rejected at .* 401 .*the secret is probably wrong/);
  assert.doesNotMatch(await s.run("events trace d", 1), /rejected/);
  const status = await s.run("status", 1);
  assert.match(status, /2 incidents.*no secret yet.*source slack has refused 1 request/s);
  assert.match(
    status,
    /github has refused 2 requests.*last at .*ours +src_\w+ +github\n.*Redeliver the failed/s,
  );
});

Deno.test("sources: show and list tell of ended refusals, unforwarded headers and duplicates", async () => {
  await using s = await start();
  const { id, url } = await s.json(
    `${CREATE} --secret one --forward-headers X-Kept --url ${s.receiver.url("/")}`,
  );
  const headers = { "x-github-delivery": "d1", "x-region": "eu", "x-kept": "1", cookie: "a=b" };
  for (const secret of ["x", "x", "one", "one"]) await s.push(url, secret, headers);
  assert.match(
    await s.run("sources list"),
    /SECRETS +STATUS +REASON +REFUSED\n.* 1 +healthy +no_incident +2$/m,
  );
  const shown = await s.run("sources show github");
  assert.match(shown, /^status +healthy/m);
  assert.match(shown, /^refused +2 from \S+ to \S+, the last with 401: .*\nrecovery +Redeliver the failed/m);
  assert.match(
    shown,
    /^not forwarded +cookie \(never, because it holds a credential.*^not forwarded +x-region$/ms,
  );
  assert.match(shown, new RegExp(`sources update ${id} --forward-headers '?X-Kept,`));
  assert.match(shown, /^duplicate .*\(id d1\).*\n.*pylota-webhooks resend ID/m);
});

Deno.test("sources: no advice sends a handler to its endpoint's secret", async () => {
  await using handler = startReceiver(() => 400);
  await using s = await start({ PM_ALLOWED_TARGETS: handler.target });
  const { url } = await s.json(`${CREATE} --secret one`), needs = /needs the secret of the source github/;
  const said = await s.run(`endpoints create --tenant ours --source github --url ${handler.url("/in")}`);
  const id = /whk_\w+/.exec(said)![0];
  assert.match(said, needs);
  assert.match(await s.run(`endpoints rotate ${id} --yes`), needs);
  await s.push(url, "one", { "x-github-delivery": "d1" });
  await eventually("it fails", async () => (await s.json(`endpoints show ${id}`)).incident?.help);
  for (const text of ["events trace d1", `endpoints show ${id}`]) {
    const advice = await s.run(text);
    assert.match(advice, /with the source's first secret/, text);
    assert.doesNotMatch(advice, /endpoint's secret/, text);
  }
  const tested = await s.run(`endpoints test ${id}`, 1);
  assert.doesNotMatch(tested, /first secret|endpoint's secret/);
  assert.equal(tested.match(/no provider signature/g)?.length, 1);
});

Deno.test("sources: bad input gets a clear error, and leaves no source", async () => {
  await using s = await start({ PM_INTERNAL_TARGETS: "app:3000" });
  const { id } = await s.json(CREATE), create = "sources create stripe --tenant ours";
  await s.run(`sources create github --tenant other --custom {"header":"X-Sig","value":"{hex}"}`);
  const cases: [text: string, said: RegExp, code: number][] = [
    [`${create} --url http://app:3000/in`, /PM_INTERNAL_TARGETS.*add --internal. No source/, 1],
    [`${create} --url ${s.receiver.url("/in")} --events invoice.paid`, /"stripe.invoice.paid".*No source/, 1],
    [
      `sources create live --provider stripe --tenant ours --url ${
        s.receiver.url("/in")
      } --events stripe.invoice.*`,
      /as in "live.invoice.\*"/,
      1,
    ],
    [`${create} --events stripe.*`, /--events needs --url/, 2],
    [`${create} --secret hunter2`, /whsec_/, 1],
    [`${create} --custom {`, /--custom must be JSON/, 2],
    [`${CREATE} --url http://app:3000/in`, /already has one/, 1],
    ["sources create shop --tenant ours", /--provider is needed/, 2],
    ["sources delete github --yes", /2 are named "github".*--tenant/, 1],
    [`sources delete ${id} --tenant other --yes`, /Cannot find the source/, 1],
    [`sources delete ${id}`, /--yes is needed/, 2],
    [`sources update ${id}`, /give a secret/, 2],
    [`sources update ${id} --secret a --secret b --secret hunter2`, /secrets.*2/, 1],
    [`sources update ${id} --secret hunter2 --secret-file b`, /only one of/, 2],
  ];
  for (const [text, said, code] of cases) {
    const output = await s.run(text, code);
    assert.match(output, said);
    assert.doesNotMatch(output, /hunter2/);
  }
  assert.equal((await s.json("sources list")).data.length, 2);
  assert.equal((await s.json("sources show github --tenant ours")).id, id);
});

Deno.test("sources: neither a source nor its handler needs --tenant", async () => {
  await using s = await start({ PM_INTERNAL_TARGETS: "127.0.0.9:3000" });
  const said = await s.run("sources create github --secret one"), url = s.receiver.url("/in");
  assert.match(said, /^tenant +pylota:sources$/m);
  assert.doesNotMatch(said, /--tenant|did not exist/);
  await s.run(/endpoints create .*/.exec(said)![0].replace("URL", url));
  assert.equal(await s.push(/\S*\/in\/\w+/.exec(said)![0], "one"), 200);
  await eventually("it arrives", () => s.receiver.accepted().length === 1);

  assert.match(
    await s.run("sources create slack --secret one --url http://127.0.0.9:3000/in --internal"),
    /no_request/,
  );
  const { tenant_id } = await s.json("sources create stripe --tenant ours");
  assert.equal((await s.json(`endpoints create --source stripe --url ${url}`)).tenant_id, tenant_id);
  await s.run(CREATE);
  assert.match(await s.run(`endpoints create --source github --url ${url}`, 1), /2 are named.*--tenant/);
  assert.match(await s.run(`endpoints create --source zoom --url ${url}`, 1), /Cannot find the source/);
});

Deno.test("sources: a file's other sections neither change nor declare their endpoints and types", async () => {
  await using s = await start();
  const target = s.receiver.url("/in"), file = `${s.folder}/config.json`;
  const { url, webhook } = await s.json(`${CREATE} --url ${target} --secret one`);
  assert.equal(await s.push(url, "one"), 200);
  const { secret } = await s.json(`endpoints create --all-tenants --url ${target} --events github.push`);
  await s.run(`config export --only types,policies,endpoints --output ${file}`);
  for (const [name] of (await Deno.readTextFile(file)).matchAll(/PYLOTA_\w+/g)) s.shell[name] = secret;
  assert.deepEqual((await s.json(`config apply ${file} --prune --yes`)).changes, []);
  assert.equal((await s.json(`endpoints show ${webhook.id}`)).source, "github");
  await s.get("/v1/tenants/ours/event-types/github.push");
  for (const source of ["github", "missing"]) {
    await Deno.writeTextFile(file, JSON.stringify({ endpoints: { a: { url: target, source } } }));
    assert.match(await s.run(`config apply ${file}`, 1), /endpoints.a.source cannot be declared in a file/);
  }
});

Deno.test("sources: a file's policy admits the private handler of the same file", async () => {
  await using s = await start({ PM_INTERNAL_TARGETS: "127.0.0.9:3000" });
  const file = `${s.folder}/config.json`,
    sources = { github: { endpoints: { app: { url: "http://127.0.0.9:3000/in" } } } };
  await Deno.writeTextFile(file, JSON.stringify({ sources }));
  assert.match(
    await s.run(`config apply ${file}`, 1),
    /write policies: \{ "pylota:sources": \{ internal_targets: true/,
  );
  const policies = { "pylota:sources": { internal_targets: true } };
  await Deno.writeTextFile(file, JSON.stringify({ policies, sources }));
  assert.match(await s.run(`config apply ${file}`), /3 created/);
  await s.run(`config diff ${file}`);
});

Deno.test("sources: doctor names one that cannot be decrypted, and its advice fixes it", async () => {
  await using s = await start();
  const { id } = await s.json(CREATE), other = await s.json("sources create slack --tenant ours");
  const { kv } = s.service.system, key = sourceKeys.source(id);
  const { secrets_enc } = (await kv.get(sourceKeys.source(other.id))).value;
  await kv.atomic().set(key, { ...(await kv.get(key)).value, secrets_enc }).commit();
  const offline = await runLine(s.env, "doctor --skip dns,endpoints,smtp");
  for (const report of [await s.doctor(), offline.out]) {
    assert.match(report, RegExp(`${id} cannot be decrypted`));
  }
  await s.run(`sources rotate-url ${id} --overlap-hours 0`);
  assert.match(await s.doctor(), /^ok sealed values: 2 encrypted/m);
});
