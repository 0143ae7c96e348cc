import assert from "node:assert/strict";
import { HoldingLimiter, MAX_HOLD_MS } from "../../../../actors/ingest/holding_limiter.ts";
import { makeRateLimiter, MAX_HELD_REQUESTS } from "../../../../actors/ingest/rate_limiter.ts";
import { realTimers, type TimerId, type Timers } from "../../../../lib/runtime/ports.ts";
import { ratesOf } from "../../../../lib/settings/rates.ts";
import { RATE_LIMITED_PAUSE_MS } from "../../../../routes/server/stages/answer.ts";
import type { Answer } from "../../api/support.ts";
import { eventually } from "../../../support/within.ts";
import { failed, succeeded, withSvixApi } from "../support/api.ts";
import { messageCount, send } from "./support.ts";

/** Timers whose holds end when the test says so. The pause before a 429 takes no time. */
function holds(): { timers: Timers; waits: Map<() => void, number>; release(): void } {
  const waits = new Map<() => void, number>();
  const after: Timers["after"] = (ms, run) => {
    if (ms === RATE_LIMITED_PAUSE_MS) return realTimers.after(0, run);
    if (ms === 0 || ms > MAX_HOLD_MS) return realTimers.after(ms, run);
    waits.set(run, ms);
    return 0 as unknown as TimerId;
  };
  const release = () => waits.forEach((_, run) => (waits.delete(run), run()));
  return { timers: { ...realTimers, after }, waits, release };
}

const statuses = async (calls: Promise<Answer>[]): Promise<number[]> =>
  (await Promise.all(calls)).map(({ status }) => status);
const times = <T>(length: number, call: () => T): T[] => Array.from({ length }, call);

const events = holds();
Deno.test(
  "messages over the limit wait their turn, and only one that would wait too long gets 429",
  withSvixApi(async (api) => {
    await Promise.all([api.app("acme"), api.app("other")]);
    for (const answer of await Promise.all(times(10, () => send(api)))) succeeded(answer, 202);
    const held = times(10, () => send(api));
    await eventually("all are held", () => events.waits.size === 10);
    assert.deepEqual([...events.waits.values()], times(10, () => 0).map((_, i) => 1_000 * (i + 1)));
    failed(await send(api), 429, "rate_limit");
    assert.equal(await messageCount(api), 10);
    succeeded(await send(api, {}, "other"), 202);
    const event = { tenant: "acme", type: "order.paid", data: {} };
    succeeded(await api.call("POST", "/v1/events", { key: api.token, body: event }), 429);
    events.release();
    assert.deepEqual(await statuses(held), times(10, () => 202));
  }, { timers: events.timers, rates: { ...ratesOf({}), eventsPerSecond: 1 } }),
);

const requests = holds();
Deno.test(
  "other requests are held, too, and a get-or-create counts as an event of its application",
  withSvixApi(async (api) => {
    const getOrCreate = () => api.svix("POST", "/app?get_if_exists=true", { name: "A", uid: "acme" });
    succeeded(await getOrCreate(), 201);
    assert.deepEqual(await statuses(times(9, getOrCreate)), times(9, () => 200));
    assert.deepEqual(await statuses(times(6, () => api.svix("GET", "/app"))), times(6, () => 200));
    const held = [api.svix("GET", "/app"), getOrCreate()];
    await eventually("both are held", () => requests.waits.size === 2);
    failed(await api.svix("POST", "/app", { name: "B" }), 429, "rate_limit");
    requests.release();
    assert.deepEqual(await statuses(held), [200, 200]);
  }, { timers: requests.timers, rates: { ...ratesOf({}), requestsPerMinute: 6, eventsPerSecond: 1 } }),
);

Deno.test("F1: a tenant's held requests are limited in number, and leave room for another's", async () => {
  const { timers, release } = holds(), d = { now: () => 0, timers };
  const limiter = makeRateLimiter({ ...ratesOf({}), eventsPerSecond: 1_001 }, d, () => {});
  const take = (tenant: string, amount = 1) => {
    const request = new HoldingLimiter(limiter, d);
    request.take("events", tenant, amount);
    return request.wait();
  };
  for (const tenant of ["a", "b"]) assert.equal(take(tenant, 10_010), null);
  const held = times(MAX_HELD_REQUESTS, () => take("a"));
  assert.throws(() => take("a"), { code: "rate_limited" });
  held.push(take("b"));
  release();
  await Promise.all(held);
  assert.equal(limiter.held.used, 0);
});
