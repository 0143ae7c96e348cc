/** A Node process that is paused continues: SIGSTOP stands for a frozen container, a CPU quota or a suspended machine. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../lib/limits.ts";
import { seeded } from "../../support/manual_time.ts";
import { pause } from "../../support/within.ts";
import { ON_NODE, startFixture } from "./support.ts";

/** Longer than every deadline of a thread, and than the watchdog's. */
const LONG_MS = 16 * SECOND_MS;

Deno.test(
  "D4: no pause ends a Node process, or fails a harmless mail, transformation or check",
  ON_NODE,
  async () => {
    await using process = startFixture(["works"]);
    for (const kind of ["mail", "code", "budget"]) await process.says(new RegExp(`${kind} works`));
    const random = seeded(30);
    // Around the deadlines of the event loop (50 and 75 ms), and beyond that of the sandbox (750 ms).
    const pausesMs = [...Array.from({ length: 40 }, () => 30 + 70 * random()), 800, LONG_MS];
    for (const ms of pausesMs) {
      await pause(20 * random());
      assert.ok(!process.ended, process.output);
      process.child.kill("SIGSTOP");
      await pause(ms);
      process.child.kill("SIGCONT");
    }
    const { code, stderr } = await process.end("SIGTERM");
    assert.deepEqual({ code, stderr }, { code: 0, stderr: "" });
  },
);
