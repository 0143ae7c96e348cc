/**
 * U1: each release from 0.12.0 on runs beside this one on one store, under load, until it ends. Its code comes out of
 * the repository's history.
 */
import assert from "node:assert/strict";
import { findCommit, makeCacheIn, unpackCommit } from "../../../bench/snapshots.ts";
import { RELEASES } from "../../../bench/suite/releases.ts";
import { checkShapes } from "../../support/row_shapes.ts";
import { eventually } from "../../support/within.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { isBefore } from "../../../lib/store/versions/older_instances.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { JOB_SHARDS_BEFORE } from "../../../lib/store/versions/schema.ts";
import { attemptsOf, type Call, expecting, makeApi, TYPE } from "../process/support/api.ts";
import { makePlace, platformKey, startService } from "../process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import {
  type Acknowledged,
  checkAll,
  makeTenants,
  startPublishers,
  type Tenant,
  undelivered,
} from "../process/support/publishers.ts";
import { startReceiver } from "../process/support/receiver.ts";
import { checkAttempts, jobRows } from "../process/support/store.ts";
import { drain } from "../process/support/drain.ts";

const RUNS = [
  { why: "an upgrade", first: "earlier", signal: "SIGTERM" },
  { why: "the earlier one starts again beside this one, and dies", first: "this", signal: "SIGKILL" },
] as const;

/** That many attempts each of the two makes. */
const LOAD = 100;

/**
 * The store of an earlier release, one of whose instances showed life a moment ago. Without it the version could
 * rise before the earlier one starts.
 */
async function storeOfEarlier(path: string, release: string): Promise<void> {
  using kv = await Deno.openKv(path);
  const at = Date.now();
  await kv.set(storeKeys.schema(), { version: 7, job_shards: JOB_SHARDS_BEFORE });
  await kv.set(jobKeys.heartbeat("stopped"), { at, started_at: at, release, dead_after: MINUTE_MS });
}

/** O4: gives an event with an id of its producer's own to one release, and then to the other. It is one event. */
async function givenToBoth([first, second]: Call[], { id: tenant, path }: Tenant): Promise<Acknowledged> {
  const event_id = realIds().next("event"), event = { type: TYPE, data: { n: event_id }, event_id };
  const to = `/v1/tenants/${tenant}/owners/both/events`;
  const { event: { id, sequence } } = await expecting(201, first!("POST", to, event));
  const again = await expecting(200, second!("POST", to, event));
  assert.deepEqual([again.duplicate, again.event.sequence], [true, sequence]);
  return { id, token: event_id, owner: `${tenant} both`, sequence, paths: ["/all", path] };
}

/** Events without an owner: the earlier release delivers, lists and shows them. */
async function withoutOwner(now: Call, earlier: Call, { id: tenant, path }: Tenant): Promise<Acknowledged[]> {
  const tokens = Array.from({ length: 20 }, () => realIds().next("event"));
  const events = tokens.map((n) => ({ tenant, type: TYPE, data: { n }, event_id: `free-${n}` }));
  const { data } = await expecting(200, now("POST", "/v1/events/batch", { events }));
  const made = tokens.map((token, i): Acknowledged => {
    const { id } = data[i].event;
    return { id, token, owner: id, sequence: 0, paths: ["/all", path] };
  });
  for (const { id, token } of made.slice(0, 3)) {
    const event = await expecting(200, earlier("GET", `/v1/events/${id}`));
    assert.deepEqual([event.sequence, event.data], [null, { n: token }]);
  }
  // Newer events keep coming, so these may be on any page.
  for (let cursor = "";;) {
    const page = await expecting(200, earlier("GET", `/v1/tenants/${tenant}/events?limit=100${cursor}`));
    if (page.data.some((event: { sequence: number | null }) => event.sequence === null)) return made;
    assert.ok(page.next_cursor, "an event without an owner is listed");
    cursor = `&cursor=${encodeURIComponent(page.next_cursor)}`;
  }
}

for (const [release, commit] of Object.entries(RELEASES)) {
  if (isBefore(release, "0.12.0")) continue;
  Deno.test(`U1: under load beside release ${release}`, async (t) => {
    await findCommit(commit).catch(() =>
      assert.fail(`${commit} is not in this clone: git fetch --unshallow`)
    );
    await using place = await makePlace({ PM_METRICS: "open", PM_RETRY_SCALE: "0.002" });
    const code = `${place.folder}/${release}/`;
    await unpackCommit(commit, code);
    const DENO_DIR = await makeCacheIn(place.folder);

    for (const { why, first, signal } of RUNS) {
      await t.step(why, async () => {
        let count = 0; // one request in twenty is refused, so that retries lie in the store
        await using receiver = startReceiver(() => ++count % 20 === 0 ? 503 : 204);
        const PM_STORE = `${place.folder}/${signal}.db`;
        const env = { ...place.env, PM_STORE, PM_ALLOWED_TARGETS: receiver.target };
        const ports = [place.env.PM_PORT!, String(freePort())] as const;
        if (first === "this") await storeOfEarlier(PM_STORE, release);
        const startThis = () => startService(env);
        const startEarlier = () => startService({ ...env, DENO_DIR, PM_PORT: ports[1] }, { root: code });
        await using one = await (first === "this" ? startThis() : startEarlier());
        await using two = await (first === "this" ? startEarlier() : startThis());
        const [now, earlier] = first === "this" ? [one, two] : [two, one];

        const key = await platformKey(env),
          call = makeApi(ports[0], key),
          tenants = await makeTenants(call, receiver);
        await using publishers = await startPublishers(call, tenants, [...ports]);
        await eventually("both deliver", async () => {
          const [a, b] = await Promise.all(ports.map(attemptsOf));
          return a! > LOAD && b! > LOAD;
        });
        const apis = ports.map((port) => makeApi(port, key));
        for (const order of [apis, apis.toReversed()]) {
          publishers.acknowledged.push(await givenToBoth(order, tenants[0]!));
        }
        publishers.acknowledged.push(...await withoutOwner(apis[0]!, apis[1]!, tenants[1]!));
        await earlier.end(signal);
        await publishers.stop();
        await drain(() => undelivered(publishers, receiver).length);
        checkAll(publishers, receiver);
        using kv = await Deno.openKv(PM_STORE);
        await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
        assert.equal((await now.end("SIGTERM")).code, 0, now.output);

        await checkAttempts(PM_STORE);
        await checkShapes(kv);
        // The takeover from a killed instance is the one warning that is due.
        const told = signal === "SIGKILL"
          ? now.output.replace(/^.*"event":"jobs_taken_over".*\n/gm, "")
          : now.output;
        assert.deepEqual([earlier.output, told], ["", ""], "neither has a fault to tell");
      });
    }
  });
}
