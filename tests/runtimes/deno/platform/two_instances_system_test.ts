/** Two instances share a store behind a URL. One is killed under load, and everything acknowledged arrives. */
import { makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, startService } from "../../../e2e/process/support/process.ts";
import { freePort } from "../../../support/free_port.ts";
import {
  checkAll,
  makeTenants,
  startPublishers,
  undelivered,
} from "../../../e2e/process/support/publishers.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { makeRemotePlace } from "../../../e2e/process/support/remote_place.ts";
import { eventually } from "../../../support/within.ts";
import { drain } from "../../../e2e/process/support/drain.ts";

/** Events that are acknowledged before the kill, and after it. */
const EVENTS = Number(Deno.env.get("REQUESTS") ?? 600) / 2;

Deno.test("two instances on a KV URL: one is killed with -9 under load, and nothing acknowledged is lost", async () => {
  let count = 0;
  await using receiver = startReceiver(() => ++count % 7 === 0 ? 503 : 204);
  await using place = makeRemotePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  place.store.conditions.latencyMs = 5;
  const ports = [place.env.PM_PORT!, String(freePort())];
  await using _stays = await startService(place.env);
  await using killed = await startService({ ...place.env, PM_PORT: ports[1]! });
  await using publishers = await startPublishers(
    makeApi(ports[0]!, FIRST_KEY),
    await makeTenants(makeApi(ports[0]!, FIRST_KEY), receiver),
    ports,
    16,
  );
  const acknowledged = (events: number) => () => publishers.acknowledged.length >= events;
  await eventually("both take events", acknowledged(EVENTS));
  await killed.end("SIGKILL");
  await eventually("the other goes on", acknowledged(2 * EVENTS));
  await publishers.stop();
  await drain(() => undelivered(publishers, receiver).length);
  checkAll(publishers, receiver);
});
