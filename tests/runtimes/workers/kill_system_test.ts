import assert from "node:assert/strict";
import { drain } from "../../e2e/process/support/drain.ts";
import { checkAll, makeTenants, startPublishers, undelivered } from "../../e2e/process/support/publishers.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { onWorkers, platform } from "./support/service.ts";

Deno.test("workers: nothing acknowledged is lost over five kill -9 under load", async () => {
  // One request in twenty is refused, so that retries lie in the store at each kill.
  let requests = 0;
  await using receiver = startReceiver(() => ++requests % 20 === 0 ? 503 : 204);
  await using service = await onWorkers({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  const { call, env } = service;
  await using publishers = await startPublishers(call, await makeTenants(call, receiver), [env.PM_PORT!]);
  const acknowledges = (count: number) => {
    const until = publishers.acknowledged.length + count;
    return eventually("events are acknowledged", () => publishers.acknowledged.length >= until);
  };
  for (const count of [150, 60, 220, 100]) {
    await acknowledges(count);
    await service.restart();
  }
  await acknowledges(150);
  // After the last kill the engine gets no request: its alarm must bring the rest.
  await Promise.all([service.workerd.end("SIGKILL"), publishers.stop()]);
  assert.notDeepEqual(undelivered(publishers, receiver), [], "the kill interrupted deliveries");
  await service.restart();
  await drain(() => undelivered(publishers, receiver).length);
  checkAll(publishers, receiver);
  const { requests: received, queued } = await platform(env);
  assert.deepEqual([received.Engine, queued], [undefined, 0]);
});
