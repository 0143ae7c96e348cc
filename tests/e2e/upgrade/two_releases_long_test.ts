/**
 * U1: the previous release and its `mod.ts` run beside this one on one store, under load, until that release ends. Its code comes out of
 * the repository's history.
 */
import assert from "node:assert/strict";
import { RELEASES } from "../../support/releases.ts";
import { checkShapes } from "../../support/row_shapes.ts";
import { eventually, runProgram } from "../../support/within.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import {
  attemptsOf,
  type Call,
  expecting,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../process/support/process.ts";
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
import { sharedFile } from "../../../mod.ts";
import { oldRowsIn, writeOldBacklog } from "../../migrations/support/old_rows.ts";
import { checkoutOf } from "../../support/checkouts.ts";

const RELEASE = "0.15.0", OLD_EVENTS = 2_000;
const RUNS = [
  { why: "an upgrade of a store that still has old rows", first: "earlier", signal: "SIGTERM" },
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
  await kv.set(storeKeys.schema(), { version: 10, job_shards: 8 });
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

/** Appends events with the `mod.ts` in `root`, in a process of its own. The last one repeats an event of this release. */
async function appendAsApplication(
  root: string,
  store: string,
  now: Call,
  tenant: Tenant,
): Promise<Acknowledged[]> {
  const events = [1, 2, 3].map(() => realIds().next("event"))
    .map((n) => ({ tenant: tenant.id, owner: "app", type: TYPE, data: { n }, eventId: n }));
  const { eventId: event_id, ...repeated } = events[2]!;
  const { event } = await expecting(201, now("POST", "/v1/events", { ...repeated, event_id }));
  const program = new URL("../../migrations/support/application.ts", import.meta.url).pathname;
  const args = [
    "run",
    "--config",
    "deno.json",
    "--allow-read",
    "--allow-write",
    "--allow-env",
    program,
    root,
    store,
  ];
  const { code, stdout, stderr } = await runProgram(Deno.execPath(), args, {
    cwd: root,
    stdin: JSON.stringify(events),
  });
  assert.equal(code, 0, stderr);
  const results = JSON.parse(stdout);
  assert.deepEqual([results[2].duplicate, results[2].id], [true, event.id]);
  return results.map(({ id, sequence }, i) => (
    { id, sequence, token: events[i]!.eventId, owner: `${tenant.id} app`, paths: ["/all", tenant.path] }
  ));
}

for (const { why, first, signal } of RUNS) {
  Deno.test(`U1: under load beside release ${RELEASE}: ${why}`, async () => {
    let count = 0; // one request in twenty is refused, so that retries lie in the store
    await using receiver = startReceiver(() => ++count % 20 === 0 ? 503 : 204), ofOld = startReceiver();
    await using place = await makePlace({
      PM_METRICS: "open",
      PM_RETRY_SCALE: "0.002",
      PM_ALLOWED_TARGETS: `${receiver.target},${ofOld.target}`,
    });
    const { env } = place, store = env.PM_STORE!, root = await checkoutOf(RELEASES[RELEASE]!);
    const ports = [env.PM_PORT!, String(freePort())] as const,
      apis = ports.map((port) => makeApi(port, FIRST_KEY));
    if (first === "this") await storeOfEarlier(store, RELEASE);
    const startThis = () => startService(env);
    const startEarlier = () => startService({ ...env, PM_PORT: ports[1] }, { root });
    await using one = await (first === "this" ? startThis() : startEarlier());
    const call = apis[first === "this" ? 0 : 1]!, tenants = await makeTenants(call, receiver);
    await using publishers = await startPublishers(call, tenants, [...ports]);

    using kv = await Deno.openKv(store);
    let oldBodies = new Map<string, string>();
    if (first === "earlier") {
      const tenant = await makeTenant(call, "old"),
        { id: endpoint } = await makeEndpoint(call, tenant, ofOld.url("/in"));
      oldBodies = await writeOldBacklog(sharedFile(kv), {
        tenant,
        endpoint,
        count: OLD_EVENTS,
        due: Date.now(),
      });
    }
    await using two = await (first === "this" ? startEarlier() : startThis());
    const [now, earlier] = first === "this" ? [one, two] : [two, one];
    await eventually("both deliver", async () => {
      const [a, b] = await Promise.all(ports.map(attemptsOf));
      return a! > LOAD && b! > LOAD;
    });
    for (const order of [apis, apis.toReversed()]) {
      publishers.acknowledged.push(await givenToBoth(order, tenants[0]!));
    }
    publishers.acknowledged.push(...await withoutOwner(apis[0]!, apis[1]!, tenants[1]!));
    publishers.acknowledged.push(...await appendAsApplication(root, store, apis[0]!, tenants[0]!));
    await earlier.end(signal);
    await publishers.stop();
    const arrivedOld = () => new Map(ofOld.arrivals.map(({ id, body }) => [id, body]));
    await drain(() => undelivered(publishers, receiver).length + oldBodies.size - arrivedOld().size);
    checkAll(publishers, receiver);
    assert.deepEqual(arrivedOld(), oldBodies);
    await eventually("J2: no job row is left", async () => await jobRows(kv) === 0);
    assert.equal((await now.end("SIGTERM")).code, 0, now.output);

    await checkAttempts(store);
    await checkShapes(kv);
    // The earlier release may store a cursor of its own migrations before it has seen their flags.
    assert.deepEqual((await oldRowsIn(kv)).filter((key) => !key.endsWith("_backfill")), []);
    // The takeover from a killed instance is the one warning that is due.
    const told = signal === "SIGKILL"
      ? now.output.replace(/^.*"event":"jobs_taken_over".*\n/gm, "")
      : now.output;
    assert.deepEqual([earlier.output, told], ["", ""], "neither has a fault to tell");
  });
}
