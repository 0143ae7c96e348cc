/** What was acknowledged is delivered, whatever happens to the process under load: kill -9, or a graceful stop. */
import assert from "node:assert/strict";
import { eventually } from "../../../support/within.ts";
import { makeApi } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { checkAll, makeTenants, startPublishers, undelivered } from "../support/publishers.ts";
import { startReceiver } from "../support/receiver.ts";
import { killUnderLoad } from "./kill_scenario.ts";
import { drain } from "../support/drain.ts";

Deno.test("kill: nothing acknowledged is lost over 3 kill -9, 32 publishers at full speed", async () => {
  await killUnderLoad({ kills: 3, everyMs: 0, events: [100, 400] });
});

Deno.test("kill: nothing acknowledged is lost over 2 kill -9, 32 publishers at some 250 events a second", async () => {
  await killUnderLoad({ kills: 2, everyMs: 100, events: [150, 400] });
});

Deno.test("kill: SIGTERM under load ends with 0, and nothing is lost or sent twice", async () => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const port = place.env.PM_PORT!, call = makeApi(port, FIRST_KEY);
  await using first = await startService(place.env);
  await using publishers = await startPublishers(call, await makeTenants(call, receiver), [port]);
  await eventually("events are acknowledged", () => publishers.acknowledged.length > 300);
  assert.equal((await first.end("SIGTERM")).code, 0, first.output);
  await publishers.stop();
  await using _second = await startService(place.env);
  await drain(() => undelivered(publishers, receiver).length);
  assert.equal(checkAll(publishers, receiver).duplicates, 0);
});
