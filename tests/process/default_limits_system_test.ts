/** What a producer gets with default settings, from a real process. */
import assert from "node:assert/strict";
import { bestOf } from "../support/best_of.ts";
import { makeApi, makeTenant, makeTenantKey, TYPE } from "./support/api.ts";
import { makePlace, platformKey, startService } from "./support/process.ts";

const CALLERS = 32;
const WARM_UP = 500, EVENTS = 1_500;
/** 1,000 events a second leave the event loop a millisecond for each. On a busy machine it takes longer for the same. */
const MAX_CPU_MS = 2;

Deno.test("limits: one tenant key and 32 callers are taken 1,000 events a second with default settings", async () => {
  await using place = await makePlace();
  const secret = await platformKey(place.env);
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, secret), tenant = await makeTenant(call, "producer");
  const producer = makeApi(place.env.PM_PORT!, await makeTenantKey(call, tenant));
  const event = { type: TYPE, data: { n: "1" } };
  const produce = async (count: number) => {
    let left = count;
    await Promise.all(Array.from({ length: CALLERS }, async (_, i) => {
      while (left-- > 0) {
        const answer = await producer("POST", `/v1/tenants/${tenant}/owners/order-${i}/events`, event);
        assert.equal(answer.status, 201, answer.text);
      }
    }));
  };
  await produce(WARM_UP);
  const each = await bestOf(async () => {
    const before = cpuMs(service.child.pid);
    await produce(EVENTS);
    return (cpuMs(service.child.pid) - before) / EVENTS;
  }, MAX_CPU_MS);
  assert.ok(each < MAX_CPU_MS, `an event takes ${each.toFixed(2)} ms of the event loop's thread`);
});

/** What the main thread of a process has computed. Time in which others had the processor does not count. */
const cpuMs = (pid: number): number =>
  Number(Deno.readTextFileSync(`/proc/${pid}/task/${pid}/schedstat`).split(" ")[0]) / 1e6;
