/**
 * U1: a store file moves from the previous release on Deno to this release on Node, and back. Each time its process is
 * killed with deliveries pending. The release's code comes out of the repository's history.
 */
import assert from "node:assert/strict";
import { findCommit } from "../../../bench/snapshots.ts";
import { checkoutOf } from "../../support/checkouts.ts";
import { RELEASES } from "../../support/releases.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { hasNode } from "../../../tools/test/nodes.ts";
import { makeApi, TYPE } from "../process/support/api.ts";
import { drain } from "../process/support/drain.ts";
import { FIRST_KEY, makePlace, type Process, run, startService } from "../process/support/process.ts";
import {
  checkAll,
  makeTenants,
  type Publishers,
  startPublishers,
  undelivered,
} from "../process/support/publishers.ts";
import { startReceiver } from "../process/support/receiver.ts";
import { checkAttempts, noJobsLeft } from "../process/support/store.ts";
import { eventually } from "../../support/within.ts";

const EVENTS = 100;

/** Both runtimes read the same rows from what a killed process left. They get copies, so the log stays unmerged. */
async function checkSameRows(path: string): Promise<void> {
  const [onDeno, onNode] = await Promise.all((["deno", "node"] as const).map(async (runtime) => {
    const copy = `${path}.${crypto.randomUUID()}`, entry = "tests/runtimes/node/store/store_program.ts";
    for (const suffix of ["", "-wal"]) await Deno.copyFile(path + suffix, copy + suffix);
    const { code, stdout, stderr } = await run("start", {}, ["dump", copy], { runtime, entry });
    assert.equal(code, 0, stderr);
    return stdout.split("\n");
  }));
  assert.ok(onDeno!.length > EVENTS);
  assert.deepEqual(onNode, onDeno);
}

/**
 * The way back is open only until the store's version rises, which the next sweep would do. The heartbeat of
 * another instance of the release prevents that.
 */
async function keepVersion(path: string, release: string): Promise<void> {
  using kv = await Deno.openKv(path);
  const at = Date.now();
  await kv.set(jobKeys.heartbeat("standby"), { at, started_at: at, release, dead_after: HOUR_MS });
}

async function moveToNode(version: string): Promise<void> {
  const commit = RELEASES[version]!;
  await findCommit(commit).catch(() =>
    assert.fail(`Cannot test the upgrade: ${commit} is not in this clone. Run: git fetch --unshallow`)
  );
  let outage = false;
  const requests = new Map<string, number>();
  // An outage lets every fourth request through. An endpoint that is down would have its deliveries put off for a minute.
  await using receiver = startReceiver(({ path }) => {
    const count = requests.get(path) ?? 0;
    requests.set(path, count + 1);
    return outage && count % 4 !== 3 ? 503 : 204;
  });
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.002" });
  const { PM_STORE: path, PM_PORT: port } = place.env as { PM_STORE: string; PM_PORT: string };
  const root = await checkoutOf(commit), call = makeApi(port, FIRST_KEY);
  const startRelease = () => startService(place.env, { root });

  await using release = await startRelease();
  const tenants = await makeTenants(call, receiver);
  await keepVersion(path, version);

  async function fillAndKill(service: Process): Promise<Publishers> {
    outage = true;
    await using publishers = await startPublishers(call, tenants, [port], 16);
    await eventually("events are acknowledged", () => publishers.acknowledged.length >= EVENTS);
    await service.end("SIGKILL");
    await publishers.stop();
    await checkSameRows(path);
    assert.ok(undelivered(publishers, receiver).length > 0, "deliveries are pending");
    outage = false;
    return publishers;
  }

  async function checkDrained(publishers: Publishers, service: Process): Promise<void> {
    await drain(() => undelivered(publishers, receiver).length);
    await noJobsLeft(path);
    // The outage may cause `endpoint.failing` and `endpoint.recovered`, which no publisher sent.
    const published = receiver.arrivals.splice(0).filter(({ body }) => JSON.parse(body).type === TYPE);
    receiver.arrivals.push(...published);
    checkAll(publishers, receiver);
    assert.doesNotMatch(service.output, /fault/);
    receiver.arrivals.length = 0;
  }

  const sentOnDeno = await fillAndKill(release);
  await using node = await startService(place.env, { runtime: "node" });
  await checkDrained(sentOnDeno, node);

  const sentOnNode = await fillAndKill(node);
  await using releaseAgain = await startRelease();
  await checkDrained(sentOnNode, releaseAgain);

  assert.equal((await releaseAgain.end("SIGTERM")).code, 0, releaseAgain.output);
  await checkAttempts(path);
}

Deno.test("U1: a store that 0.15.0 on Deno left in a kill opens on Node, whole, and drains; and back again", {
  ignore: !hasNode(),
}, () => moveToNode("0.15.0"));
