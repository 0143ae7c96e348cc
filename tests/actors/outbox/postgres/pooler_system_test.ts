/** A relay behind a transaction pooler shares the pool's sessions with the application, and perhaps with the store. */
import assert from "node:assert/strict";
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { PgBouncer, whyNoPgBouncer } from "../../../support/pgbouncer.ts";
import { eventually, within } from "../../../support/within.ts";
import { emit, outbox, postgres, queueOver } from "./outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: a relay gives up the pool's only session to a service that needs it, and loses no change",
  { ignore: postgres.ignore || whyNoPgBouncer !== null },
  outbox(async (w) => {
    await using pooler = await PgBouncer.start(w.server, { poolSize: 1 });
    const store = await w.open(pooler.url), app = await w.open(), requests: number[] = [];
    await emit(app, "order-1", { n: 1 });
    await emit(app, "order-2", { n: 2 }, { type: "order.typo" });
    w.relay({
      url: pooler.url,
      async send(events) {
        if (requests.push(events.length) === 1) {
          await store.run("update pylota.outbox set type = 'order.paid' where owner = 'order-2'");
        }
        const stale = await app.rows("select from pylota.outbox where refusal is not null");
        assert.equal(stale.length, 0, "the refusal of what the event was before is not stored");
        return await w.send(events);
      },
    });
    await w.all(2);
    await eventually(
      "the outbox is empty",
      async () => (await app.rows("select from pylota.outbox")).length === 0,
    );
    assert.deepEqual(requests, [2, 1], "only the corrected event is sent again");
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "outbox in PostgreSQL: a relay skips no event after a failover that its pooler hides",
  { ignore: postgres.ignore || whyNoPgBouncer !== null },
  outbox(async (w) => {
    await using pooler = await PgBouncer.start(w.server);
    const queue = await queueOver(await w.open(pooler.url), w.api.services.outboxes.service);
    const relayOne = async (app: Connection): Promise<void> => {
      await emit(app, "order-1");
      const events = (await within("the turn begins", queue.take("next")))!;
      assert.equal(events.length, 1);
      await queue.keep(events, [], events);
    };
    await relayOne(await w.open());
    await w.server.stop();
    await w.server.go();
    const app = await w.open();
    await app.run("delete from pylota.commits; select setval('pylota.places', 1, false)"); // it lacks the last commit
    await relayOne(app);
  }),
);
