/** Callers while a store behind a network is away. */
import assert from "node:assert/strict";
import { Away } from "../../../lib/store/faults/away.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { turn } from "../../support/within.ts";

Deno.test("a store that is away has a hundred requests waiting for it, and the others are turned away at once", async () => {
  const time = new ManualTime(), began = time.now;
  const away = new Away({
    silence: () => ({ ms: time.now - began, fault: "unanswered" }),
    timers: time.group().timers,
    clock: () => time.now,
    log: { info() {}, error() {} },
  });
  let begun = 0, refused = 0;
  while (time.now < began + 60_000) {
    for (let i = 0; i < 10; i++) {
      away.unless("write", () => (begun++, new Promise(() => {}))).catch(({ status }) =>
        refused += +(status === 503)
      );
    }
    time.step(time.now + 1_000);
    await turn();
  }
  away.stop();
  assert.deepEqual([begun, refused > 1_000], [100, true]);
});
