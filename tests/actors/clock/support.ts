/** A year ahead and back again, for whichever clock the service goes by. */
import assert from "node:assert/strict";
import { retain } from "../../../actors/delivery/retention/retain.ts";
import { DAY_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { eventually } from "../../support/within.ts";

export const YEAR_MS = 365 * DAY_MS;

export async function assertSurvivesAYearAhead(h, setClock) {
  const goesBy = async (ms) => {
    await setClock(ms);
    await eventually(
      "the service has the clock's time",
      () => Math.abs(h.service.system.now() - Date.now() - ms) < MINUTE_MS,
    );
  };
  const keyed = () =>
    h.call("POST", "/v1/events", { tenant: "up", type: "order.paid", data: {} }, { "idempotency-key": "k" });
  h.down.add("down");
  await h.endpoint("up");
  await h.endpoint("down", { retry_schedule: Array(30).fill(3) });
  const paused = await h.endpoint("paused");
  await h.pause(paused);
  const first = (await keyed()).body.event.id,
    waiting = [...await h.send("down", 3), ...await h.send("paused", 20)];

  await goesBy(YEAR_MS);
  await h.endpoint("new");
  waiting.push(...await h.send("down"));
  await h.service.sweep();
  assert.equal((await retain(h.service.system)).deleted, 0);
  assert.equal((await keyed()).body.event.id, first, "an idempotency key has not expired");
  assert.match(await h.doctor(), /warning clock: .*365 days.*deletions are 365 days behind/);
  assert.equal(Math.round(await h.metric("clock_horizon_lag_ms") / DAY_MS), 365);

  await h.idle(); // An attempt in flight at the step would keep its lease, and the test would wait a minute.
  await goesBy(0);
  assert.equal(Math.round(await h.metric("clock_step_ms") / DAY_MS), -365);
  assert.match(await h.doctor(), /warning clock: the clock stepped back by 365 days/);
  const [late] = await h.send("new");
  h.down.clear();
  await h.pause(paused, false);
  await h.arrive([late, ...waiting]);
  const { occurred_at } = JSON.parse(h.receiver.accepted("/new")[0].body);
  assert.ok(Date.parse(occurred_at) < Date.now() + MINUTE_MS, occurred_at);
  assert.equal((await keyed()).body.event.id, first);
  assert.equal(await h.metric("webhook_lost_deliveries"), 0);
}
