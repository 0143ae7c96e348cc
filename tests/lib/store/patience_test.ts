/** Retries while the store's file is locked, and when they end. */
import assert from "node:assert/strict";
import { patiently } from "../../../lib/store/faults/patience.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { ManualTime } from "../../support/manual_time.ts";

Deno.test("patience: another error comes out at once, and a lock that stays 4 s after it was first met", async () => {
  let tries = 0;
  const failing = (message: string) => () => (tries++, Promise.reject(new TypeError(message)));
  await assert.rejects(patiently(failing("disk I/O error"), realTimers), /disk/);
  assert.equal(tries, 1);
  const time = new ManualTime(), { timers, pending } = time.group();
  const began = time.now, pauses: number[] = [];
  const passing = {
    ...timers,
    after: (ms: number, run: () => void) => (pauses.push(ms), timers.after(ms, run)),
  };
  /** Each try takes as long as SQLite waits for a lock, or none at all. */
  for (const [tryMs, least, most] of [[0, 4_000, 4_020], [5_000, 10_000, 10_020]] as const) {
    const from = time.now;
    let done = false;
    const work = () => {
      const until = time.now + tryMs;
      while (tryMs > 0 && time.step(until));
      time.now = until;
      return failing("database is locked")();
    };
    const refused = assert.rejects(patiently(work, passing), /locked/).then(() => done = true);
    while (!done) {
      time.step(Infinity);
      await new Promise((resolve) => realTimers.after(0, () => resolve(null)));
    }
    await refused;
    assert.ok(time.now - from >= least && time.now - from <= most, `${time.now - from} ms`);
  }
  assert.equal(pending(), 0, "no timer stays behind");
  assert.ok(time.now > began && Math.max(...pauses.filter((ms) => ms < 4_000)) === 10);
});
