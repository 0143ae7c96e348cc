/** Events that `emit` accepts and the service refuses wait with their reason, and hold up nobody else. */
import assert from "node:assert/strict";
import { correction } from "../../../../actors/outbox/relay/outboxes.ts";
import { eventually } from "../../../support/within.ts";
import { emit, outbox, postgres } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: an event of a new tenant with white space waits alone, and the suggested SQL corrects it",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), tenant = String.raw`o'brien\co`;
    await emit(app, "order-1", { n: 1 }, { tenant: `${tenant} ` });
    await emit(app, "order-1", { n: 2 }, { tenant });
    w.relay();
    assert.deepEqual((await w.all(1)).map(({ data }) => data.n), [2]);
    const refused = await eventually("people are told", () => w.told()?.refused.events[0]);
    assert.match(refused.message, /tenant: .*space/);

    await app.run(correction(refused));
    const corrected = (await w.all(2)).find(({ data }) => data.n === 1)!;
    assert.equal(corrected.sequence, 2, "it has the same tenant and owner as the other");
  }),
);

Deno.test(
  "U1: an event whose type name the store cannot take during an upgrade is tried again",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), type = `Orders/${"x".repeat(249)}`;
    await w.register(type);
    await emit(app, "order-1", { n: 1 }, { type });
    const notYet = {
      code: "invalid_state",
      message: "An older release still runs.",
      fix: "Try again later.",
    };
    const older = w.relay({ send: async (events) => events.map(() => notYet) });
    await eventually("it is refused", () => w.told()?.refused.count === 1);
    await older.stop();

    await app.run("update pylota.outbox set retry_at = retry_at - interval '1 minute'");
    w.relay();
    assert.equal((await w.all(1))[0]!.type, type);
  }),
);

Deno.test(
  "O4: an outbox's event under a used event_id stays with its reason, and its owner's line goes on",
  postgres,
  outbox(async (w) => {
    const app = await w.open();
    await emit(app, "order-1", { n: 0 }, { id: "paid" });
    await emit(app, "order-1", { n: -1 }, { id: "paid" });
    await emit(app, "order-1", { n: 1 });
    w.relay();
    assert.deepEqual((await w.all(2)).map(({ data }) => data.n), [0, 1]);
    const refused = await eventually("people are told", () => w.told()?.refused.events[0]);
    assert.equal(refused.code, "event_id_conflict");

    // A line of more than one turn waits behind another refusal, and the trigger makes only the oldest row due.
    await emit(app, "order-1", { n: 2 }, { type: "order.unknown" });
    for (let n = 3; n < 230; n++) await emit(app, "order-1", { n });
    await eventually("the line waits", async () => {
      const [row] = await app.rows("select count(*) from pylota.outbox where position is not null");
      return row!.count === "229";
    });
    await app.run("update pylota.outbox set type = 'order.paid' where type = 'order.unknown'");
    assert.deepEqual((await w.all(230)).map(({ data }) => data.n), [...Array(230).keys()]);

    await app.run(correction(refused).replace("…", "paid-again"));
    assert.equal((await w.all(231)).at(-1)!.data.n, -1);
  }),
);
