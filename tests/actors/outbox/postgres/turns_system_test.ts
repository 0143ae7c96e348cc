/** Turns of a relay: one at a time for each database, and what comes of a service that takes nothing. */
import assert from "node:assert/strict";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { eventually } from "../../../support/within.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { HeldTimers } from "./held_timers.ts";

Deno.test(
  "outbox in PostgreSQL: of several relays one sends at a time, and each event goes out once",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), sent: string[] = [], events = 200;
    let sending = 0, most = 0;
    for (let i = 0; i < 3; i++) {
      const own = await w.open();
      w.relay({
        async send(texts) {
          most = Math.max(most, ++sending);
          await own.rows("select"); // the others may go on meanwhile
          sending--;
          sent.push(...texts);
          return texts.map(() => null);
        },
      });
    }
    for (let n = 0; n < events; n++) await emit(app, `order-${n % 5}`, { n });
    await eventually("all are sent", () => sent.length >= events);
    assert.equal(most, 1);
    assert.equal(new Set(sent).size, sent.length);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a service that takes nothing is reported once, and asked again",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    let asked = 0;
    w.relay({
      async send(texts) {
        if (++asked < 3) throw new Error("away");
        return texts.map(() => null);
      },
    });
    await emit(app, "order-1");
    await eventually("the event is taken", async () => {
      const [row] = await app.rows("select count(*) as waiting from pylota.outbox");
      return row!.waiting === "0";
    });
    assert.deepEqual(w.failures, ["outbox_send_failed: Error: away"]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: people are told of a full storage, and not of a limit that ends by itself",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    w.relay({
      async send(texts) {
        return texts.map((text) => ({ code: JSON.parse(text).owner, message: "", fix: "" }));
      },
    });
    for (const code of ["rate_limited", "storage_full"]) await emit(app, code);
    const told = await eventually("it is told", () => w.told()?.refused.count === 1 && w.told());
    assert.equal(told.waiting, 1, "the other one waits");
    assert.deepEqual(told.refused.events.map(({ code }) => code), ["storage_full"]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a commit wakes a relay that sleeps",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), timers = new HeldTimers(SECOND_MS);
    w.relay({ ports: { ...postgresPorts, timers } });
    for (let n = 1; n <= 9; n++) {
      // Its other long timers are deadlines of 10 s and more.
      await eventually("it sleeps", () => timers.pending.some((ms) => ms <= 5 * SECOND_MS));
      await emit(app, "order-1", { n });
      await w.all(n);
    }
  }),
);
