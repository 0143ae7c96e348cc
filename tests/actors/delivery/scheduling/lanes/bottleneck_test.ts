/** When the service names its own memory as what limits an endpoint. */
import assert from "node:assert/strict";
import { bottleneckOf } from "../../../../../actors/delivery/scheduling/bottleneck.ts";
import { newLane } from "../../../../../actors/delivery/scheduling/lane.ts";

Deno.test("T2: memory that is only promised to the jobs being opened is no bottleneck", () => {
  const codeWith = (promised) => {
    const lane = { ...newLane("whk_1", 100), usage: { attempts: 0 }, stored: true, promised };
    const d = { clock: () => 0, maxInFlight: 100 };
    return bottleneckOf(lane, { hasSlot: true, hasMemory: false }, d)?.code;
  };
  assert.deepEqual([codeWith(0), codeWith(50)], ["instance_memory", undefined]);
});
