/** The database's clock steps. A step is imitated by moving the stored times the other way. */
import assert from "node:assert/strict";
import { DEFAULT_RETAINED_MS, MAX_RETAINED_MS } from "../../../../lib/postgres/outbox_retention.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { restorePoint } from "../../ingest/restore_point.ts";
import { eventually } from "../../../support/within.ts";
import { drained, emit, outbox, postgres, queueOver, type World } from "./outbox_world.ts";

const step = (app: Connection, by: string): Promise<void> =>
  app.run(`update pylota.relayed set relayed_at = relayed_at - interval '${by}';
    update pylota.outbox set retry_at = retry_at - interval '${by}', refused_at = refused_at - interval '${by}'`);

const copies = async (app: Connection): Promise<number> =>
  (await app.rows("select from pylota.relayed")).length;

async function relayOne(w: World, app: Connection): Promise<void> {
  await emit(app, "order-1");
  const relay = w.relay();
  await drained(app);
  await relay.stop();
}

/** @returns a function that expires copies at a monotonic time, and counts those that are left */
async function expirer(w: World, app: Connection): Promise<(at: number, ageMs: number) => Promise<number>> {
  let clock = 0;
  const queue = await queueOver(await w.open(), w.api.services.outboxes.service, () => clock);
  return async (at, ageMs) => {
    clock = at;
    await eventually("it has the turn", () => queue.take("none"));
    await queue.expire(ageMs, ageMs < MAX_RETAINED_MS);
    return await copies(app);
  };
}

for (const [by, ageMs] of [["1 year", MAX_RETAINED_MS], ["-1 year", DEFAULT_RETAINED_MS]] as const) {
  Deno.test(
    `outbox clock: after a step of ${by}, a copy is retained for the time that really passes`,
    postgres,
    outbox(async (w) => {
      const app = await w.open(), expire = await expirer(w, app);
      await relayOne(w, app);
      await step(app, by);
      assert.deepEqual([await expire(0, ageMs), await expire(ageMs - 1, ageMs), await expire(ageMs, ageMs)], [
        1,
        1,
        0,
      ]);
    }),
  );
}

Deno.test(
  "outbox clock: a clock that runs ahead of a running relay expires no copy",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), expire = await expirer(w, app);
    await expire(0, 0);
    await relayOne(w, app);
    assert.equal(await expire(0, 0), 1);
  }),
);

for (const [passedMs, events] of [[0, 1], [DAY_MS, 0]] as const) {
  Deno.test(
    `outbox clock: a lost event that seems old is ${
      events ? "sent again" : "dropped if its receipt is old too"
    }`,
    postgres,
    outbox(async (w) => {
      const app = await w.open();
      await relayOne(w, app);
      await app.run("delete from pylota.relayed");
      const restore = await restorePoint(w.api.kv);
      await relayOne(w, app);
      await restore();
      await step(app, "1 year");
      w.api.now += passedMs;
      await relayOne(w, app);
      assert.equal((await w.arrived()).length, 2 + events);
    }),
  );
}

Deno.test(
  "outbox clock: a refused event is retried after the clock went back",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await emit(app, "order-1", {}, { type: "order.sent" });
    const relay = w.relay();
    await eventually("it is refused", () => w.told()?.refused.count === 1);
    await relay.stop();
    await step(app, "-10 min");
    await w.register("order.sent");
    w.relay();
    await w.all(1);
  }),
);
