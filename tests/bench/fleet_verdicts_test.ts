/** How `bench fleet` turns observations into figures and verdicts. Nothing is measured here. */
import assert from "node:assert/strict";
import { countLate, delaysOf, percentWithin, rateOf, type SentEvent } from "../../bench/fleet/delays.ts";
import { handshakesBetween } from "../../bench/fleet/meter.ts";
import { highestRate, ratesDownFrom } from "../../bench/fleet/phases/rate_search.ts";
import { type Setup, sideOf } from "../../bench/fleet/plan.ts";
import { HEALTHY } from "../../bench/fleet/receivers/hosts.ts";
import type { FleetCounts } from "../../bench/fleet/receivers/server.ts";
import { summarize } from "../../bench/fleet/service/profile.ts";
import { reportFleet } from "../../bench/fleet/targets.ts";
import { type Found, slot } from "../../bench/measures.ts";

Deno.test("fleet: an event that never arrived is late in every figure", () => {
  const sent = (count: number, delayMs: number): SentEvent[] =>
    Array(count).fill({ tenant: 0, sentAtMs: 0, delayMs, refused: false });
  const events = [...sent(98, 10), ...sent(2, Infinity)];
  assert.deepEqual(delaysOf(events), {
    samples: 100,
    missing: 2,
    p50Ms: 10,
    p99Ms: Infinity,
    maxMs: Infinity,
  });
  assert.equal(percentWithin(events, 1_000), 98);
  assert.deepEqual([rateOf(events), rateOf(sent(100, 500))], [0, 200]);
  assert.deepEqual([999, 1_001].map((now) => countLate(events, 1_000, now)), [0, 2]);
});

Deno.test("fleet: the search finds a capacity within 10 % in few steps, and twice the capacity as exactly twice", async () => {
  for (let capacity = 25; capacity < 1_600; capacity += 7) {
    let steps = 0;
    const found = await highestRate(async (rate) => (steps++, rate <= capacity));
    assert.ok(found <= capacity && found * 1.1 > capacity && steps <= 7, `${capacity}: ${found} in ${steps}`);
    assert.equal(await highestRate(async (rate) => rate <= 2 * capacity), 2 * found);
  }
  assert.equal(await highestRate(async () => false), 0);
});

Deno.test("fleet: the limit's handshakes leave out the warm-up, and hosts that close or hang", () => {
  const others = { resumed: 0, timeouts: 0, badSignatures: 0, maxOpen: 0, busyMs: 0 };
  const counts = (requests: number, byHost: number[]): FleetCounts => ({
    atMs: 0,
    dnsQueries: 0,
    hosts: byHost.map((handshakes) => ({ ...others, requests, handshakes })),
  });
  const hosts = [HEALTHY, { ...HEALTHY, keepAliveMs: 0 }, { ...HEALTHY, state: "hanging" as const }];
  const found = handshakesBetween(counts(10, [10, 10, 10]), counts(110, [14, 110, 110]), hosts);
  assert.deepEqual([found.keptHandshakes, found.handshakes], [4, 68]);
});

Deno.test("fleet: a sustained rate steps down by 15 %, and ends above 25 a second", () => {
  assert.deepEqual([...ratesDownFrom(800).take(3)], [800, 680, 578]);
  assert.deepEqual([[...ratesDownFrom(40)], [...ratesDownFrom(10)]], [[40, 34, 29], [10]]);
});

Deno.test("fleet: a figure is judged by its absolute limit, or by its ratio to the baseline", () => {
  const node: Setup = { runtime: "node", store: "postgres" },
    deno: Setup = { runtime: "deno", store: "file" };
  const cases: [reason: string, Setup, phase: string, before: Found, now: Found, misses: number][] = [
    ["one level below the baseline", node, "peak", { perSecond: 436 }, { perSecond: 400 }, 0],
    ["a quarter below it", node, "peak", { perSecond: 400 }, { perSecond: 300 }, 1],
    ["ratios hold on every setup", deno, "sustained", { perSecond: 400 }, { perSecond: 300 }, 1],
    ["a baseline that failed is no regression", node, "peak", { perSecond: 0 }, { perSecond: 400 }, 0],
    ["without a baseline only absolute limits count", node, "quiet", {}, { perSecond: 1, statements: 4 }, 1],
    ["that limit is for Node with PostgreSQL", deno, "quiet", {}, { statements: 4 }, 0],
    ["little CPU, but behind", node, "steady", { cpuMs: 6 }, { cpuMs: 3, p99Ms: Infinity }, 1],
    ["a p99 may double", deno, "hanging", { p99Ms: 10 }, { p99Ms: 20 }, 0],
    ["but no more", deno, "hanging", { p99Ms: 10 }, { p99Ms: 21 }, 1],
    ["calm events never arrived", deno, "hanging", { calmP99Ms: 5 }, { calmP99Ms: Infinity }, 1],
    ["one timeout", deno, "workers", {}, { usedPercent: 100, timeouts: 1 }, 1],
  ];
  for (const [reason, setup, phase, before, now, misses] of cases) {
    const phases = {
      [slot(phase, sideOf(setup, "1.0.0"))]: before,
      [slot(phase, sideOf(setup, "now"))]: now,
    };
    const { missed, markdown } = reportFleet(setup, Array(3).fill(phases), "1.0.0");
    assert.equal(missed.length, misses, reason);
    assert.equal(markdown.includes("| NO "), misses > 0, reason);
  }
});

Deno.test("fleet: a profile's summary leaves out idle time, and counts a recursive function once", () => {
  const calls: [name: string, hits: number, children: number[]][] = [
    ["(root)", 0, [1, 2]],
    ["(idle)", 90, []],
    ["walk", 2, [3]],
    ["walk", 2, [4]],
    ["sign", 6, []],
  ];
  const nodes = calls.map(([functionName, hitCount, children], id) => ({
    id,
    hitCount,
    children,
    callFrame: { functionName, url: "", lineNumber: 0 },
  }));
  assert.match(summarize({ nodes }), /\n60.0 +sign\n40.0 +walk\n.*total %.*\n100.0 +walk\n/s);
});
