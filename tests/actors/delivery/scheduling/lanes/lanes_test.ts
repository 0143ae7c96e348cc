/** F1: whose attempts are made when. And when deliveries that found a full lane are tried again. */
import assert from "node:assert/strict";
import { DAY_MS, DEADLINE_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { hangs, id, lanesWorld, working } from "./lanes_world.ts";

const DEAD = id("whk_dead");

/** A tenant with 20 endpoints that never answer, each with more than it can start. */
function attack(b: ReturnType<typeof lanesWorld>, owner: string): void {
  for (let i = 0; i < 20; i++) {
    b.at(`whk_${owner}_${i}`, hangs);
    b.push(40, { endpoint: `whk_${owner}_${i}`, owner });
  }
}

const ofTenant = (b: ReturnType<typeof lanesWorld>, owner: string): number =>
  b.open.entries().reduce(
    (sum, [endpoint, open]) => sum + (endpoint.startsWith(`whk_${owner}_`) ? open : 0),
    0,
  );

Deno.test("F1: a tenant alone uses everything, and a newcomer starts at once all the same", async () => {
  const b = lanesWorld({ maxInFlight: 64 });
  attack(b, "ten_a");
  await b.pass(0);
  assert.equal(ofTenant(b, "ten_a"), 64);
  b.push(5, { endpoint: "whk_ten_b_1", owner: "ten_b" });
  assert.deepEqual(b.sent.slice(-5).map(({ tenant, at }) => [tenant, at]), Array(5).fill(["ten_b", 0]));
});

Deno.test("F1: while several want more, each has the same share, whoever came first and however many endpoints it has", async () => {
  const b = lanesWorld({ maxInFlight: 60 });
  const press = async (owners: [owner: string, endpoints: number][]) => {
    for (let second = 0; second < 20; second++) {
      for (const [owner, endpoints] of owners) {
        for (let i = 0; i < endpoints; i++) {
          b.at(`whk_${owner}_${i}`, working(Infinity, 400));
          b.push(200 / endpoints, { endpoint: `whk_${owner}_${i}`, owner });
        }
      }
      await b.pass(SECOND_MS);
    }
  };
  await press([["ten_a", 20]]);
  assert.equal(ofTenant(b, "ten_a"), 60);
  await press([["ten_a", 20], ["ten_b", 5], ["ten_c", 10]]);
  const shares = ["ten_a", "ten_b", "ten_c"].map((owner) => ofTenant(b, owner));
  assert.ok(Math.max(...shares) - Math.min(...shares) <= 2, `${shares}`);
  assert.ok(b.lanes.inFlight < 2 * 60, `${b.lanes.inFlight} in all`);
});

Deno.test("F1: in a lane that many tenants feed their events take turns", async () => {
  const b = lanesWorld({ maxPerEndpoint: 1 });
  const endpoint = "whk_platform";
  b.push(50, { endpoint, owner: null, tenant: "ten_a" });
  b.push(2, { endpoint, owner: null, tenant: "ten_b" });
  b.push(2, { endpoint, owner: null, tenant: "ten_c" });
  await b.pass(MINUTE_MS);
  const order = b.sent.map(({ tenant }) => tenant.at(-1)).join("");
  assert.equal(order.slice(0, 8), "aabcabca");
  assert.equal(order.length, 54);
});

Deno.test("F1: replays go behind new events, and leave them half of the lane", async () => {
  const b = lanesWorld({ maxPerEndpoint: 1 });
  const endpoint = "whk_1";
  b.push(20, { endpoint, replay: true });
  b.push(20, { endpoint });
  await b.pass(SECOND_MS);
  assert.deepEqual(b.sent.map(({ replay }) => replay), [
    true,
    ...Array(20).fill(false),
    ...Array(19).fill(true),
  ]);
  for (let i = 0; b.lanes.takes(id(endpoint), 1, "background"); i++) b.push(1, { endpoint, replay: true });
  assert.ok(b.lanes.takes(id(endpoint), 100, "normal"));
});

Deno.test("C1: an early retry yields to new events only until its scheduled time", async () => {
  const b = lanesWorld({ maxPerEndpoint: 1 }), endpoint = "whk_1";
  const retries = () => b.sent.filter(({ tenant }) => tenant === "ten_retried").length;
  b.push(5, { endpoint });
  for (const seconds of [60, 3, -1]) {
    b.push(1, { endpoint, tenant: "ten_retried", scheduledAt: b.now() + seconds * SECOND_MS });
  }
  await b.press(2 * SECOND_MS, 10, { endpoint });
  assert.equal(retries(), 1);
  await b.press(3 * SECOND_MS, 10, { endpoint });
  assert.equal(retries(), 2);
  await b.pass(SECOND_MS);
  assert.equal(retries(), 3);
});

/** The lane learns how long attempts take, with `open` at once. */
async function learn(b: ReturnType<typeof lanesWorld>, ms: number, failed = false): Promise<void> {
  b.at(DEAD, () => ({ ms, failed }));
  for (let i = 0; i < 60; i++) {
    b.push(1, { endpoint: DEAD });
    await b.pass(ms + 200);
  }
}

Deno.test("pace: rows of a full lane come back as it is likely to have room, none sooner than half a second", async () => {
  const b = lanesWorld({ maxPerEndpoint: 8 });
  await learn(b, 64);
  const dues = Array.from({ length: 1_000 }, () => b.lanes.later(DEAD, [{}]) - b.now());
  assert.ok(dues[0]! >= 500 && dues[0]! <= 510 + 20 * 8, `${dues[0]}`);
  assert.equal(new Set(dues).size, 1_000 / 20, "as many as a row holds are due together");
  assert.ok(Math.abs(dues.at(-1)! - (500 + 1_000 * 8)) < 200, `${dues.at(-1)}: 8 at a time, 64 ms each`);
  assert.deepEqual(dues, [...dues].sort((x, y) => x - y));
});

Deno.test("pace: a backlog of a lane that stands still costs the store at most 500 moves a second, however large it is", async () => {
  const rows = 60_000, minutes = 10;
  const b = lanesWorld();
  await learn(b, DEADLINE_MS - 1);
  const began = b.now();
  const due = Float64Array.from({ length: rows }, () => b.lanes.later(DEAD, [{}]));
  let moves = 0, most = 0;
  for (let second = 0; second < minutes * 60; second++) {
    await b.pass(SECOND_MS);
    const now = b.now();
    let late = 0;
    for (let i = 0; i < rows; i++) {
      if (due[i]! > now) continue;
      due[i] = b.lanes.later(DEAD, [{}]);
      late++;
    }
    moves += late;
    most = Math.max(most, late);
  }
  assert.ok(most <= 520, `${most} moves in a second`);
  assert.ok(moves < (b.now() - began) / SECOND_MS * 510, "once a minute each would be ten moves a row");
  const last = Math.max(...due) - b.now();
  assert.ok(last <= MINUTE_MS + rows * 2 + SECOND_MS, `${last} ms ahead`);
});

Deno.test("pace: a lane that has become quick again sends nothing behind its old backlog", async () => {
  const b = lanesWorld();
  await learn(b, DEADLINE_MS, true);
  for (let i = 0; i < 60_000; i++) b.lanes.later(DEAD, [{}]);
  await learn(b, 5);
  await b.pass(MINUTE_MS);
  assert.ok(b.lanes.later(DEAD, [{}]) - b.now() < SECOND_MS);
});

Deno.test("pace: a clock that goes back a day sends no row a day away", async () => {
  const b = lanesWorld();
  await learn(b, DEADLINE_MS - 1);
  for (let i = 0; i < 1_000; i++) b.lanes.later(DEAD, [{}]);
  b.shift(-DAY_MS);
  assert.ok(b.lanes.later(DEAD, [{}]) - b.now() <= MINUTE_MS);
});

Deno.test("pace: a lane that put deliveries off says once that it has room again", async () => {
  const b = lanesWorld({ maxPerEndpoint: 8 });
  b.push(40, { endpoint: DEAD });
  await b.pass(MINUTE_MS);
  assert.deepEqual(b.hadRoom, [], "nothing was put off");
  b.push(40, { endpoint: DEAD });
  b.lanes.later(DEAD, [{}]);
  await b.pass(20);
  assert.deepEqual(b.hadRoom, [], "it has more than it can begin");
  await b.pass(MINUTE_MS);
  assert.deepEqual(b.hadRoom, [DEAD]);
});

Deno.test("pace: a lane that has sent nothing yet calls for no rows: they may wait for its tenant's memory", async () => {
  const b = lanesWorld();
  b.lanes.stored(DEAD);
  assert.deepEqual(b.hadRoom, []);
  b.push(1, { endpoint: DEAD });
  await b.pass(SECOND_MS);
  assert.deepEqual(b.hadRoom, [DEAD]);
});
