/** A service starts only with its store's secrets. Real services on store files. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { rotateMaster } from "../../../../actors/accounts/secrets/rotate_master.ts";
import { secretCommands } from "../../../../cli/commands/secrets.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../../lib/runtime/seal.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { startServer } from "../../../../main.ts";
import { parseConfig } from "../../../../runtimes/deno/config.ts";
import { noNames } from "../../../support/no_names.ts";
import { expecting, makeApi, makeEndpoint } from "../../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { newSecrets } from "../../transfer/rows.ts";
import { type Running, World } from "../../transfer/support.ts";

const NAMES = ["PM_MASTER_KEY", "PM_KEY_PEPPER", "PM_HASH_KEY"];
const GENERATED: Env = Object.fromEntries(NAMES.map((name) => [name, ""]));
const another = (name: string): Env => ({ [name]: newSecrets()[name]! });

/** Leaves the store with one API key, which is `FIRST_KEY`, and one more endpoint. */
async function fill(world: World, env: Env = {}): Promise<void> {
  const { port, service } = await world.start("pm", {
    ...env,
    PM_FIRST_KEY: FIRST_KEY,
    PM_ALLOWED_TARGETS: "127.0.0.1:9",
  });
  await makeEndpoint(makeApi(port, FIRST_KEY), null, "http://127.0.0.1:9/in");
  await service.stop();
}

/** @returns "started", or the refusal */
const tryStart = (world: World, env: Env = {}, store: string = "pm"): Promise<string> =>
  world.start(store, env).then(
    ({ service }) => service.stop().then(() => "started"),
    (error) => error.message,
  );

async function logOfStart(world: World, more: Env): Promise<string> {
  const config = parseConfig({ ...world.env, PM_STORE: world.path("pm"), PM_PORT: "0", ...more }),
    lines: string[] = [];
  await (await startServer(config, { host: { resolver: noNames }, write: (line) => lines.push(line) }))
    .stop();
  return lines.join("\n");
}

/** Runs `work`, and undoes what it recorded, as if an earlier release had done it. */
async function unrecorded(world: World, work: () => Promise<unknown>): Promise<void> {
  using kv = await Deno.openKv(world.path("pm"));
  const key = storeKeys.secretsRecord(), { value } = await kv.get(key);
  await work();
  await (value === null ? kv.delete(key) : kv.set(key, value));
}

async function rotate({ service }: Running, from: string, to: string): Promise<void> {
  const sealer = makeSealer(Uint8Array.fromBase64(from), Uint8Array.fromBase64(to), realRandom);
  assert.deepEqual((await rotateMaster({ ...service.system, sealer })).unopenable, []);
}

Deno.test("secrets: each wrong one is refused by name, also on a copy, and the right ones still start", async () => {
  await using world = new World();
  await fill(world);
  assert.equal(await tryStart(world, newSecrets(), "copy"), "started");
  assert.equal((await world.copy(world.path("pm"), world.path("copy"))).error, undefined);
  for (const store of ["pm", "copy"]) {
    for (const name of NAMES) {
      assert.match(await tryStart(world, another(name), store), new RegExp(`: ${name} is not`));
    }
    assert.equal(await tryStart(world, {}, store), "started");
  }
});

Deno.test("secrets: a new store takes others, but not beside a running instance", async () => {
  await using world = new World();
  const { service } = await world.start("pm");
  for (const name of NAMES) {
    assert.match(await tryStart(world, another(name)), new RegExp(`: ${name} is not`));
  }
  await service.stop();
  assert.equal(await tryStart(world, newSecrets()), "started");
});

Deno.test("secrets: the refusal's code replaces lost ones, once, and is audited", async () => {
  await using world = new World();
  await fill(world);
  await fill(world); // one of the two endpoints stays unreadable
  await using receiver = startReceiver();
  const fresh = newSecrets(), refusal = await tryStart(world, fresh);
  assert.match(refusal, /You lose:[^]*signing secrets[^]*every API key[^]*cursors/);
  const PM_REPLACE_SECRETS = /PM_REPLACE_SECRETS=(\S+)/.exec(refusal)![1]!;
  assert.equal(await tryStart(world, { ...fresh, PM_REPLACE_SECRETS: "yes" }), refusal);
  const { api, service } = await world.start("pm", {
    ...fresh,
    PM_REPLACE_SECRETS,
    PM_ALLOWED_TARGETS: receiver.target,
  });
  const path = `/v1/webhooks/${(await expecting(200, api("GET", "/v1/webhooks"))).data[0].id}`;
  await expecting(200, api("POST", `${path}/rotate-secret`, { overlap_hours: 0 }));
  await expecting(200, api("PATCH", path, { url: receiver.url("/in") }));
  assert.equal((await expecting(200, api("POST", `${path}/test`))).status, "succeeded");
  assert.match(JSON.stringify(await expecting(200, api("GET", "/v1/audit-events"))), /secrets\.replaced/);
  await service.stop();
  assert.match(await logOfStart(world, fresh), /"endpoints_unreadable","count":1,/);
  assert.match(await tryStart(world, { ...newSecrets(), PM_REPLACE_SECRETS }), /^Cannot use this store/);
});

Deno.test("secrets: instances at neighbouring steps of a rotation start, and a skipped step is refused", async () => {
  await using world = new World();
  await fill(world);
  const after = another("PM_MASTER_KEY"), during = { PM_MASTER_KEY_NEXT: after.PM_MASTER_KEY! };
  const first = await world.start("pm", during);
  assert.equal(await tryStart(world), "started", "an instance that has not got the next key yet");
  await fill(world, during);
  assert.match(await tryStart(world, after), /1 of 2 endpoints cannot be decrypted.*rotate-master/);
  await rotate(first, world.env.PM_MASTER_KEY!, after.PM_MASTER_KEY!);
  for (const env of [after, during, after]) assert.equal(await tryStart(world, env), "started");
  assert.match(await tryStart(world), /2 of 2 endpoints/);
});

Deno.test("U1: after a rotation that was not recorded, the new master key starts and the old one does not", async () => {
  await using world = new World();
  await fill(world);
  const after = another("PM_MASTER_KEY");
  await rotate(await world.start("pm"), world.env.PM_MASTER_KEY!, after.PM_MASTER_KEY!);
  assert.match(await tryStart(world), /PM_MASTER_KEY is not/);
  assert.equal(await tryStart(world, after), "started");
});

Deno.test("secrets: a trial names its file, which is never generated a second time", async () => {
  await using world = new World();
  await fill(world, GENERATED);
  const path = `${world.path("pm")}.secrets.json`, kept = JSON.parse(await Deno.readTextFile(path));
  for (const name of NAMES) {
    const refusal = await tryStart(world, { ...kept, ...another(name) });
    assert.ok(refusal.includes(`${path} has the right values of ${name}.`), refusal);
  }
  await Deno.remove(path);
  assert.match(await tryStart(world, GENERATED), /there are none, and the store is in use/);
  assert.equal(existsSync(path), false);
  assert.equal(await tryStart(world, kept), "started");
});

Deno.test("secrets: a store without a record refuses another master key, and a mistaken pepper can be corrected", async () => {
  await using world = new World();
  await unrecorded(world, () => fill(world));
  assert.match(await tryStart(world, another("PM_MASTER_KEY")), /: PM_MASTER_KEY is not/);
  assert.equal(await tryStart(world, another("PM_KEY_PEPPER")), "started");
  const [code] = /lost-\w+/.exec(await tryStart(world))!;
  const { port } = await world.start("pm", { PM_REPLACE_SECRETS: code });
  await expecting(200, makeApi(port, FIRST_KEY)("GET", "/v1/tenants"));
});

Deno.test("secrets: the cached check of an on-demand platform admits no others", async () => {
  await using world = new World();
  await fill(world);
  const host = {
    resolver: noNames,
    threads: null,
    lifetime: { backgroundTimers: false, maxSweepMs: 0 },
  } as const;
  const start = async (more: Env): Promise<void> => {
    const env = { ...world.env, PM_STORE: world.path("pm"), PM_PORT: "0", PM_LOG: "off", ...more };
    await (await startServer(parseConfig(env), { host })).stop();
  };
  await start({});
  for (const name of NAMES) await assert.rejects(start(another(name)), new RegExp(`: ${name} is not`));
});

Deno.test("secrets: the export warns of a trial's master key that a rotation has retired", async () => {
  await using world = new World();
  await fill(world, GENERATED);
  const command = secretCommands.find(({ name }) => name === "secrets export")!;
  const exported = () => world.run(command, [], { PM_STORE: world.path("pm") });
  const { result, notices } = await exported();
  assert.doesNotMatch(notices.join(), /warning/);
  await rotate(
    await world.start("pm", GENERATED),
    result.PM_MASTER_KEY,
    newSecrets().PM_MASTER_KEY!,
  );
  assert.match((await exported()).notices.join(), /cannot decrypt 1 of 1 endpoints/);
});
