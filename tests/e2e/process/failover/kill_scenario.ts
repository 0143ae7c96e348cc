/**
 * Kills a service with -9 at random moments under load, and checks that what was acknowledged is delivered.
 *
 * A kill loses the record of attempts that were answered just before it, and these are sent again. So each kill
 * costs a limited number of duplicates.
 */
import assert from "node:assert/strict";
import { eventually } from "../../../support/within.ts";
import { makeApi } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { checkAll, makeTenants, startPublishers, type Tally, undelivered } from "../support/publishers.ts";
import { startReceiver } from "../support/receiver.ts";
import { checkAttempts, jobRows } from "../support/store.ts";
import { drain } from "../support/drain.ts";

export interface Load {
  kills: number;
  /** Pause of each of 32 publishers between its events; 0: as fast as they are acknowledged. */
  everyMs: number;
  /** A process is killed after it has acknowledged so many events. */
  events: [from: number, to: number];
}

/** Attempts that may be answered and not yet recorded: `PM_MAX_IN_FLIGHT`, and two flushes of the recorder. */
const MAX_DUPLICATES_A_KILL = 512 + 2 * 250;

export async function killUnderLoad({ kills, everyMs, events: [from, to] }: Load): Promise<Tally> {
  // One request in twenty is refused, so that retries lie in the store when the process dies.
  let requests = 0;
  await using receiver = startReceiver(() => ++requests % 20 === 0 ? 503 : 204);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  const port = place.env.PM_PORT!, call = makeApi(port, FIRST_KEY);
  let service = await startService(place.env);
  await using _last = { [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
  await using publishers = await startPublishers(
    call,
    await makeTenants(call, receiver),
    [port],
    32,
    everyMs,
  );
  const acknowledges = (count: number) => {
    const until = publishers.acknowledged.length + count;
    return eventually("events are acknowledged", () => publishers.acknowledged.length >= until);
  };
  for (let kill = 0; kill < kills; kill++) {
    await acknowledges(from + Math.random() * (to - from));
    await service.end("SIGKILL");
    service = await startService(place.env);
  }
  await acknowledges(1);
  await publishers.stop();
  await drain(() => undelivered(publishers, receiver).length);
  checkAll(publishers, receiver);
  {
    using kv = await Deno.openKv(place.env.PM_STORE);
    await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
  }
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  await checkAttempts(place.env.PM_STORE!);
  // What the killed process had claimed may have come again since.
  const tally = checkAll(publishers, receiver);
  assert.ok(tally.duplicates <= kills * MAX_DUPLICATES_A_KILL, `${tally.duplicates} came twice`);
  return tally;
}
