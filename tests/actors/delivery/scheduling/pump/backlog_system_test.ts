/**
 * More due at once than the system can take: after an outage, behind a dead endpoint, from many endpoints
 * together. `STORM=full` runs the full sizes, up to 100,000 jobs.
 */
import assert from "node:assert/strict";
import { eventually, PATIENCE_MS } from "../../../../support/within.ts";
import { DEFAULT_SCHEDULE } from "../../../../../lib/retries/schedule.ts";
import { type Backlog, MAX_IN_FLIGHT, openBacklog } from "./backlog.ts";

const FULL = Deno.env.get("STORM") === "full";
const DRAIN_MS = (FULL ? 10 : 2) * PATIENCE_MS;
/** The most deliveries in memory: four for each one in flight, and what the last jobs taken may add. */
const MAX_IN_MEMORY = 4 * MAX_IN_FLIGHT + 64;

/** Waits until `count` attempts are recorded and no job row is left. @returns the most deliveries that were in memory */
async function drain(b: Backlog, count: number): Promise<number> {
  const { flow } = await b.start();
  let inMemory = 0;
  await eventually(`${count} attempts are recorded`, () => {
    inMemory = Math.max(inMemory, flow.memory.size);
    return b.recorded() >= count;
  }, DRAIN_MS);
  await eventually("J2: no job row is left", async () => await b.jobs() === 0, DRAIN_MS);
  return inMemory;
}

const START = FULL ? 100_000 : 5_000;

Deno.test(`start: ${START} due jobs are worked off within the concurrency and bounded memory, each sent once`, async () => {
  const endpoints = 100;
  await using b = await openBacklog(endpoints, () => ({ ms: 10, status: 204 }));
  for (const endpoint of b.endpoints) await b.seed(endpoint, START / endpoints);
  const inMemory = await drain(b, START);
  assert.ok(b.maxOpen <= MAX_IN_FLIGHT, `${b.maxOpen} in flight`);
  assert.ok(inMemory <= MAX_IN_MEMORY, `${inMemory} deliveries in memory`);
  assert.equal(b.recorded(), START);
  assert.deepEqual([...b.sent.values()], b.endpoints.map(() => START / endpoints), "each is sent once");
  assert.deepEqual(b.failures, []);
});

const DEAD = FULL ? 50_000 : 5_000;

Deno.test(`fair: behind ${DEAD} due rows of a dead endpoint in its own shard, a healthy row is delivered once they were looked at`, async () => {
  await using b = await openBacklog(2, (endpoint) => ({
    ms: endpoint === b.endpoints[0] ? 2 * DRAIN_MS : 0,
    status: 204,
  }), { shards: 1 });
  const [dead, healthy] = b.endpoints;
  await b.seed(dead!, DEAD);
  await b.seed(healthy!, 1);
  await b.start();
  await eventually("the healthy row is sent", () => b.sent.get(healthy!) === 1, DRAIN_MS);
  assert.ok(b.recorded() <= 1, "no attempt at the dead endpoint had to end first");
  // Each row ahead is deleted. Its delivery goes on in a row shared with many others.
  assert.ok(b.jobWrites <= 1.5 * DEAD, `${b.jobWrites} writes`);
  assert.ok(b.jobReads <= DEAD / 5, `${b.jobReads} reads`);
  assert.ok(b.maxOpen <= MAX_IN_FLIGHT, `${b.maxOpen} in flight`);
  assert.deepEqual(b.failures, []);
});

Deno.test("pace: the rows of a receiver slower than the store are moved once at the most, and fewer each time", async () => {
  const rows = 2_000;
  await using b = await openBacklog(1, () => ({ ms: 40, status: 204 }));
  await b.seed(b.endpoints[0]!, rows);
  await drain(b, rows);
  // Three writes a row: its claim is a delete and a set, its end a delete. Moving it alone would be two more.
  const writes = b.jobWrites / rows;
  assert.ok(writes <= 3, `${writes} writes a row`);
});

const ENDPOINTS = FULL ? 10_000 : 1_000;

Deno.test(`outage: ${ENDPOINTS} endpoints that fail together are retried spread out, within the concurrency`, async () => {
  const retryScale = FULL ? 1 : 0.05;
  const firstDelay = (share: number) => share * DEFAULT_SCHEDULE[0]! * 1_000 * retryScale;
  await using b = await openBacklog(
    ENDPOINTS,
    (endpoint) => ({ ms: 10, status: b.sent.get(endpoint) === 1 ? 503 : 204 }),
    { retryScale },
  );
  for (const endpoint of b.endpoints) await b.seed(endpoint, 1);
  await b.start();
  await eventually("each is delivered", () => b.recorded() >= 2 * ENDPOINTS, DRAIN_MS);
  await eventually("J2: no job row is left", async () => await b.jobs() === 0, DRAIN_MS);
  const refused = (await b.attempts()).filter(({ attempt }) => attempt === 1);
  assert.equal(refused.length, ENDPOINTS);
  for (const { created_at, next_attempt_at } of refused) {
    assert.ok(next_attempt_at! - created_at >= firstDelay(0.9), "each retry has a delay of its own");
  }
  // A slot is a twentieth of the time over which a delay may vary.
  const slots = Map.groupBy(refused, (row) => Math.floor(row.next_attempt_at! / firstDelay(0.2 / 20)));
  const fullest = Math.max(...[...slots.values()].map((slot) => slot.length)) / ENDPOINTS;
  assert.ok(b.maxOpen <= MAX_IN_FLIGHT, `${b.maxOpen} in flight`);
  assert.ok(fullest < 0.35, `${fullest} of all retries within a twentieth of their time`);
  assert.deepEqual([...b.sent.values()], b.endpoints.map(() => 2));
  assert.deepEqual(b.failures, []);
});
