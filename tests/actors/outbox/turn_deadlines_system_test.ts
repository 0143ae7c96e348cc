/** A relay's turn has a lease and a deadline. These tests mostly wait for PostgreSQL's own clock. */
import assert from "node:assert/strict";
import { TURN_DEADLINE_MS } from "../../../actors/outbox/relay/deadlines.ts";
import { TURN_LEASE_MS } from "../../../actors/outbox/relay/session.ts";
import type { Connection } from "../../../lib/postgres/connection.ts";
import sql from "../../../lib/postgres/outbox.sql" with { type: "text" };
import { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { realClock, realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { PgBouncer, whyNoPgBouncer } from "../../support/pgbouncer.ts";
import { eventually, within } from "../../support/within.ts";
import { drained, emit, outbox, postgres, queueOver } from "./postgres/outbox_world.ts";

Deno.test(
  "outbox in PostgreSQL: a frozen relay loses its turn, and one that waits for a slow service keeps it",
  { ignore: postgres.ignore || whyNoPgBouncer !== null },
  outbox(async (w) => {
    await using pooler = await PgBouncer.start(w.server);
    const admin = await w.open(), { service } = w.api.services.outboxes;
    async function database(name: string): Promise<{ url: string; app: Connection }> {
      await admin.run(`create database ${name}`);
      const url = w.server.url(name), app = await w.open(url);
      await app.run(sql);
      await emit(app, name);
      return { url, app };
    }
    async function freezeInTurn(url: string): Promise<Connection> {
      const session = await w.open(url);
      assert.ok(await (await queueOver(session, service)).take("next"));
      return session;
    }
    const direct = await database("direct"), older = await database("older"), slow = await database("slow");
    const frozen = [await freezeInTurn(direct.url), await freezeInTurn(pooler.url)];
    await (await freezeInTurn(older.url)).run("set idle_in_transaction_session_timeout = 0");
    w.relay({ url: older.url });
    let sends = 0;
    for (let i = 0; i < 2; i++) {
      w.relay({
        url: slow.url,
        async send(events, receipt) {
          sends++;
          await pause(1.3 * TURN_LEASE_MS, realTimers);
          return await w.send(events, receipt);
        },
      });
    }
    await within(
      "the server ends the silent sessions",
      Promise.all(frozen.map(({ ended }) => ended)),
      4 * TURN_LEASE_MS,
    );
    assert.ok(
      await (await queueOver(await w.open(direct.url), service)).sleep(),
      "one is frozen in its sleep",
    );
    w.relay({ url: direct.url });
    for (const { app } of [direct, older, slow]) await drained(app);
    assert.equal(sends, 1);
    assert.deepEqual(w.failures, []);
  }),
);

Deno.test(
  "V1: a turn that overruns is reported as stuck, and the relay goes on with fewer events",
  postgres,
  outbox(async (w) => {
    const app = await w.open(), sizes: number[] = [], recovered = Promise.withResolvers<void>();
    let overrun = (): void => {}, skippedMs = 0;
    const clock = (): number => realClock() + skippedMs;
    const timers: Timers = {
      ...realTimers,
      after(ms, run) {
        if (ms === TURN_DEADLINE_MS) overrun = run;
        return realTimers.after(ms, run);
      },
    };
    const background = new BackgroundRunner({ timers, clock, failed: (task) => assert.fail(task) });
    for (let n = 0; n < 8; n++) await emit(app, "order-1", { n });
    w.relay({
      ports: { ...postgresPorts, timers, clock },
      activity: background.activity("relay", { stuckAfterMs: TURN_DEADLINE_MS }),
      async send(events, receipt) {
        await (sizes.push(events.length) === 1 ? new Promise(() => {}) : recovered.promise);
        return await w.send(events, receipt);
      },
    });
    await eventually("the relay sends", () => sizes.length === 1);
    skippedMs = TURN_DEADLINE_MS;
    overrun();
    await eventually("the overrun is reported", () => w.told()?.fault === "turn_overrun");
    assert.deepEqual(background.stuck().map(({ task }) => task), ["relay"]);
    assert.match(w.failures.join(), /^outbox_turn_overrun: /);
    recovered.resolve();
    assert.deepEqual((await w.all(8)).map(({ data }) => data.n), [0, 1, 2, 3, 4, 5, 6, 7]);
    assert.deepEqual(sizes, [8, 2, 4, 2]);
    assert.deepEqual([w.told()!.fault, background.stuck()], [null, []]);
  }),
);
