/** The rules of the guarded clock, on two numbers that stand for the wall clock and the monotonic clock. */
import assert from "node:assert/strict";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";
import { clockRow } from "../../../lib/store/rows/clock.ts";

const YEAR_MS = 365 * DAY_MS;

class Machine {
  truth = Date.UTC(2027, 0, 1);
  mono = 0;
  error = 0;
  saved = null;
  clock;

  constructor(readonly everyMs = SECOND_MS, readonly clockFollowsWall = false) {
    this.restart();
  }

  restart(offMs = 0) {
    this.truth += offMs;
    const wall = () => this.truth + this.error, { everyMs, clockFollowsWall } = this;
    const clock = clockFollowsWall ? wall : () => this.mono;
    this.clock = new GuardedClock({ wall, clock, clockFollowsWall, heartbeats: { everyMs } }, this.saved);
    this.run(0);
  }

  run(ms) {
    for (let left = ms;; left -= 10 * SECOND_MS) {
      const row = this.clock.unsaved();
      if (row !== null) this.clock.markSaved(this.saved = clockRow.parse(row));
      if (left <= 0) return;
      this.truth += 10 * SECOND_MS;
      this.mono += 10 * SECOND_MS;
    }
  }

  /** How early a deletion would be. */
  get earlyMs() {
    return this.clock.horizon() - this.truth;
  }
}

Deno.test("K1: a clock that is wrong for ten minutes moves no deletion, and its correction counts at once", () => {
  for (const error of [2 * MINUTE_MS, HOUR_MS, YEAR_MS].flatMap((ms) => [ms, -ms])) {
    for (const restarts of [0, 1, 10]) {
      const m = new Machine(), name = `${error} ms, ${restarts} restarts`;
      m.run(20 * MINUTE_MS);
      m.error = error;
      for (let minute = 0; minute < 10; minute++) {
        if (minute < restarts) m.restart();
        m.run(MINUTE_MS);
        assert.ok(m.earlyMs <= 0 && m.clock.now() >= m.truth, name);
      }
      m.error = 0;
      if (restarts === 10) m.restart();
      assert.equal(m.clock.now(), m.truth, name);
      m.run(40 * MINUTE_MS);
      assert.deepEqual([m.earlyMs, m.clock.isInDoubt], [0, false], name);
    }
  }
});

Deno.test("K1: a clock that is a year ahead for an hour costs two days, and can still be corrected", () => {
  const m = new Machine();
  m.error = YEAR_MS;
  m.run(HOUR_MS);
  assert.equal(m.earlyMs, 45 * HOUR_MS);
  m.error = 0;
  assert.deepEqual([m.clock.now(), m.earlyMs, m.clock.rewound], [m.truth, 0, true]);
});

Deno.test("K1: a step back that lasts is followed after 15 minutes", () => {
  const m = new Machine();
  m.error = -HOUR_MS;
  m.run(14 * MINUTE_MS);
  assert.deepEqual([m.clock.now(), m.clock.rewound], [m.truth, false]);
  m.run(MINUTE_MS);
  assert.deepEqual([m.clock.now(), m.clock.rewound], [m.truth - HOUR_MS, true]);
});

Deno.test("K1: the horizon catches up after 40 days off in 17 hours, and after ten years in 25", () => {
  for (const [offMs, hours] of [[40 * DAY_MS, 17], [10 * YEAR_MS, 25]]) {
    const m = new Machine();
    m.restart(offMs);
    assert.deepEqual([m.clock.now(), m.earlyMs, m.clock.status().step.downtime], [m.truth, -offMs, true]);
    m.run(hours * HOUR_MS);
    assert.equal(m.earlyMs, 0);
  }
});

Deno.test("K1: an instance that wakes for seconds every ten minutes catches up, and sees no step", () => {
  const m = new Machine(10 * SECOND_MS, true);
  m.restart(40 * DAY_MS);
  for (let wake = 0; wake < 150; wake++) m.restart(10 * MINUTE_MS);
  assert.ok(m.earlyMs > -HOUR_MS && m.earlyMs <= 0, `${m.earlyMs}`);
  assert.deepEqual([m.clock.status().step, m.clock.isInDoubt], [null, false]);
  m.error = YEAR_MS;
  m.run(10 * MINUTE_MS);
  assert.ok(m.earlyMs <= 0, "a step is found without a monotonic clock too");
});

Deno.test("K1: the horizon of a machine that is suspended for all but a minute of each hour keeps up", () => {
  const m = new Machine();
  for (let hour = 0; hour < 1_000; hour++) {
    m.truth += 59 * MINUTE_MS;
    m.run(MINUTE_MS);
    assert.equal(m.clock.now(), m.truth);
    assert.ok(m.earlyMs > -DAY_MS);
  }
});

Deno.test("K1: the first start after an upgrade does not believe a clock that is far past the last pass of retention", async () => {
  using kv = await Deno.openKv(":memory:");
  const m = new Machine();
  await kv.set(["retention"], { phase: "tenants", after: null, due: m.truth });
  m.error = YEAR_MS;
  assert.equal((await GuardedClock.load(kv, m.clock.sources)).horizon(), m.truth);
});

Deno.test("K1: a correction that overshoots by a minute counts at once", () => {
  const m = new Machine();
  m.run(20 * MINUTE_MS);
  m.error = YEAR_MS;
  m.run(10 * SECOND_MS);
  m.error = -MINUTE_MS;
  assert.equal(m.clock.now(), m.truth - MINUTE_MS);
});
