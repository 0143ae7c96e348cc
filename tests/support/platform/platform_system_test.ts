/** The platform of the tests starts, uses and ends the real service as Deno Deploy would. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { startKvConnect } from "../kv_connect/server.ts";
import { eventually, PATIENCE_MS } from "../within.ts";
import { Platform } from "./platform.ts";

Deno.test("platform: an instance starts with a request or the cron, and ends when nothing comes or it is killed", async () => {
  await using store = startKvConnect();
  await using platform = new Platform({ store, env: {}, idleMs: 2_000, stopMs: PATIENCE_MS });
  const call = makeApi(platform.port, null);
  const started = () => platform.instances.length;
  assert.deepEqual([started(), platform.awake], [0, false]);

  await Promise.all(["/ready", "/health"].map((path) => expecting(200, call("GET", path))));
  assert.equal(started(), 1);
  assert.ok(store.ledger.calls.write > 0, "its store is the platform's");
  await eventually("it is told to end", () => !platform.awake);
  const { code } = await platform.instances[0]!.process.done();
  assert.deepEqual([code, /"event":"stopped"/.test(platform.output)], [0, true]);

  assert.equal(await platform.cron(), true);
  assert.deepEqual([started(), platform.awake], [2, true]);
  await platform.kill();
  assert.equal(platform.awake, false);

  const cut = platform.cron().catch(() => false); // does not end before the kill
  await eventually("the next one starts", () => started() === 3);
  await platform.kill();
  assert.equal(await cut, false);
});
