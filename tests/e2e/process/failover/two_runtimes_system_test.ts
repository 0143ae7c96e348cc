/** One Deno and one Node process share a store: nothing is lost, and nothing is delivered twice. */
import assert from "node:assert/strict";
import { hasNode } from "../../../../tools/test/nodes.ts";
import { freePort } from "../../../support/free_port.ts";
import { whyNoPostgres } from "../../../support/postgres.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually } from "../../../support/within.ts";
import { attemptsOf, makeApi } from "../support/api.ts";
import { drain } from "../support/drain.ts";
import { type Env, FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { checkAll, makeTenants, startPublishers, undelivered } from "../support/publishers.ts";
import { startReceiver } from "../support/receiver.ts";
import { SECRETS } from "../support/remote_place.ts";
import { checkAttempts, noJobsLeft } from "../support/store.ts";

/** Attempts that each process makes, at least. */
const LOAD = 200;

async function share(store: Env): Promise<void> {
  let requests = 0; // one in ten is refused, so that retries go through the store
  await using receiver = startReceiver(() => ++requests % 10 === 0 ? 503 : 204);
  await using place = await makePlace({
    ...store,
    PM_ALLOWED_TARGETS: receiver.target,
    PM_RETRY_SCALE: "0.002",
    PM_METRICS: "open",
  });
  const ports = [place.env.PM_PORT!, String(freePort())];
  await using node = await startService(place.env, { runtime: "node" });
  await using deno = await startService({ ...place.env, PM_PORT: ports[1]! }, { runtime: "deno" });
  const call = makeApi(ports[0]!, FIRST_KEY);
  // Each owner has a publisher at both processes.
  await using publishers = await startPublishers(call, await makeTenants(call, receiver), ports, 16);
  await eventually(
    "both deliver",
    async () => (await Promise.all(ports.map(attemptsOf))).every((n) => n > LOAD),
  );
  await publishers.stop();
  await drain(() => undelivered(publishers, receiver).length);
  await noJobsLeft(place.env.PM_STORE!);
  for (const service of [node, deno]) {
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
    assert.doesNotMatch(service.output, /fault/);
  }
  assert.equal(checkAll(publishers, receiver).duplicates, 0);
  assert.equal(await checkAttempts(place.env.PM_STORE!), receiver.arrivals.length);
}

Deno.test("two runtimes: Deno and Node share a file; nothing is lost, nothing doubled", {
  ignore: !hasNode(),
}, () => share({}));

Deno.test("two runtimes: Deno and Node share a PostgreSQL; nothing is lost, nothing doubled", {
  ignore: !hasNode() || whyNoPostgres !== null,
}, async () => await share({ ...SECRETS, PM_STORE: (await sharedPostgres()).url() }));
