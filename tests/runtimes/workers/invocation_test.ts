/** When the engine brings its alarm forward, and what becomes of a request that waits for it. */
import assert from "node:assert/strict";
import type { DialRequest, DialResult } from "../../../lib/runtime/ports.ts";
import { Invocation } from "../../../runtimes/workers/engine/invocation.ts";
import { withinHopLimit } from "../../../runtimes/workers/sending/hop_limit.ts";
import { fromPlatformError, platformFault } from "../../../runtimes/workers/sending/post.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { within } from "../../support/within.ts";

const response = (status: number, text: string): DialResult => ({
  kind: "response",
  status,
  retryAfter: null,
  body: new TextEncoder().encode(text),
});
const OK = response(200, "error code: 1019"),
  LOOP = response(503, "error code: 1019\n"),
  BUSY = response(503, "busy");
const TOO_DEEP = fromPlatformError(new Error("Subrequest depth limit exceeded."));

Deno.test("D4: a request that met the hop limit is sent once more, within its timeout", async () => {
  const CASES: [reason: string, results: DialResult[], alarmMs: number, expected: DialResult][] = [
    ["a success is not repeated", [OK], 0, OK],
    ["nor is the receiver's error", [BUSY], 0, BUSY],
    ["the alarm helps", [TOO_DEEP, OK], 100, OK],
    ["the receiver has a loop of its own", [LOOP, LOOP], 100, LOOP],
    ["a deep request follows the alarm", [TOO_DEEP, TOO_DEEP], 100, platformFault()],
    ["the alarm is late", [LOOP, LOOP], 5_000, platformFault()],
    ["the alarm is late, but a shallow request has come", [LOOP, OK], 5_000, OK],
  ];
  for (const [reason, results, alarmMs, expected] of CASES) {
    const time = new ManualTime(), { timers } = time.group(), timeouts: number[] = [];
    const invocation: Invocation = new Invocation({
      setAlarm: async () =>
        void setTimeout(() => {
          time.jump(time.now + alarmMs);
          invocation.beginAlarm();
        }),
    });
    const dial = withinHopLimit(
      { invocation, timers, clock: () => time.now },
      async ({ timeoutMs }) => results[timeouts.push(timeoutMs) - 1]!,
    );
    assert.deepEqual(await within(reason, dial({ timeoutMs: 15_000 } as DialRequest)), expected, reason);
    assert.deepEqual(timeouts, [15_000, 15_000 - alarmMs].slice(0, results.length), reason);
  }
});

Deno.test("workers: a log that is half full asks for one alarm, and each request or alarm begins a new log", () => {
  let alarms = 0;
  const invocation = new Invocation({ setAlarm: async () => void alarms++ });
  const alarmsAfter100Kb = (): number => {
    for (let line = 0; line < 100; line++) invocation.countLogged("x".repeat(1_000));
    return alarms;
  };
  assert.equal(alarmsAfter100Kb(), 0);
  invocation.beginRequest(new Request("https://example.com/"));
  assert.deepEqual([alarmsAfter100Kb(), alarmsAfter100Kb()], [0, 1]);
  invocation.beginAlarm();
  assert.deepEqual([alarmsAfter100Kb(), alarmsAfter100Kb()], [1, 2]);
});
