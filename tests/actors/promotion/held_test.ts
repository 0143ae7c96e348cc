/** Which stores in a file are held, and what a held store does. `postgres_system_test.ts` has the other copies. */
import assert from "node:assert/strict";
import { backupCommands } from "../../../cli/backup/command.ts";
import { examineOffline } from "../../../cli/doctor/offline.ts";
import { denoHost } from "../../../runtimes/deno/host.ts";
import { makeApi } from "../../e2e/process/support/api.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { Site } from "./support.ts";

async function shell(program: string, ...args: string[]): Promise<void> {
  assert.equal((await runProgram(program, args)).code, 0);
}

Deno.test("H1: a backup accepts events and sends none, until a promotion under its running service", async () => {
  await using site = await Site.open();
  await site.endpoint("a");
  await site.stopSending();
  await site.send("waiting");
  await site.backUp();
  await site.running.stop();

  const { service } = await site.start("copy");
  assert.equal(await site.hold(), "backup");
  await site.send("while held");
  await service.sweep();
  assert.deepEqual(site.arrived, []);

  const { result } = await site.promote(["--yes"]);
  assert.deepEqual([result.was_held, result.waiting.unrouted_events], ["backup", 2]);
  await site.arrives("/a waiting", "/a while held");
  assert.equal(await site.hold(), null);
});

Deno.test("H1: on a held store a key only sends events and reads the status, and everything says why", async () => {
  await using site = await Site.open();
  const { id } = await site.send("before");
  await site.backUp();
  const { port } = await site.start("copy");
  const refused = [["GET", "/tenants"], ["GET", `/events/${id}`], ["DELETE", "/tenants/shop"], [
    "POST",
    "/keys",
  ]];
  for (const [method, path] of refused) {
    const { status, body } = await site.call(method!, path!);
    assert.deepEqual([status, body.error.code], [423, "store_held"], path);
  }
  const get = async (path: string) => (await makeApi(port, site.key)("GET", path)).text;
  const env = { ...site.env, PM_STORE: site.path("copy") };
  const findings = await examineOffline({ ...denoHost(), env: () => env }, new Set(["dns"]));
  const texts = [
    await get("/v1/status"),
    await get("/health"),
    await get("/console"),
    JSON.stringify(findings),
  ];
  for (const text of texts) assert.match(text, /comes from a backup[^]*pylota-webhooks store promote/);
  assert.match(await get("/metrics"), /^store_held 1$/m);
  assert.doesNotMatch(await get("/console/portal"), /backup|promote/, "a customer can do nothing about it");
});

Deno.test("H1: restore holds a file that was copied by other means", async () => {
  await using site = await Site.open();
  await site.running.stop();
  await shell("cp", site.path("live"), site.path("saved"));
  await site.run(backupCommands[1]!, [site.path("saved"), "--to", site.path("copy")], site.env);
  await site.start("copy");
  assert.equal(await site.hold(), "backup");
});

Deno.test("H1: a restart and a renamed file go on, and a copy under another name is held", async () => {
  await using site = await Site.open({ PM_ENV_NAME: "Production" });
  await site.running.restart();
  assert.equal(await site.hold(), null);
  await site.running.stop();
  await shell("mv", site.path("live"), site.path("renamed"));
  await shell("cp", site.path("renamed"), site.path("copy"));
  const cases = [
    ["renamed", "production", null],
    ["copy", "staging", "other_environment"],
    ["renamed", "stagin", "other_environment"],
    ["renamed", "Production", null],
  ] as const;
  for (const [store, PM_ENV_NAME, hold] of cases) {
    const { stop } = await site.start(store, { PM_ENV_NAME });
    assert.equal(await site.hold(), hold, `${store} as ${PM_ENV_NAME}`);
    await stop();
  }
});

Deno.test("H1: after store copy the new store goes on and the old one is held, and with --backup the reverse", async () => {
  await using site = await Site.open();
  await site.running.stop();
  await site.copy(site.path("live"), site.path("backup"), "--backup");
  await site.copy(site.path("live"), site.path("moved"));
  await site.copy(site.path("backup"), site.path("restored"));
  const expected = { live: "moved", moved: null, backup: "backup", restored: "backup" };
  for (const [store, hold] of Object.entries(expected)) {
    await site.start(store);
    assert.equal(await site.hold(), hold, store);
  }
});

Deno.test("H1: a running service goes on after its backup, and is held after its move, until a thaw", async () => {
  await using site = await Site.open();
  const { url, stop } = site.running, { event } = await site.send("1", { owner: "cart" });
  assert.equal((await site.copy(url, site.path("backup"), "--backup")).error, undefined);
  assert.equal(await site.hold(), null);

  assert.equal((await site.copy(url, site.path("moved"))).error, undefined);
  await site.store("thaw", ["--store", url]);
  await eventually("it delivers", async () => (await site.call("GET", "/status")).body.delivering);
  const later = await site.send("2", { owner: "cart" });
  assert.ok(later.event.sequence > event.sequence + 1_000, "the copy may have run");
  await stop();
});
