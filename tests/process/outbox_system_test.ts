/** An application's outbox in PostgreSQL, from its commit to a customer's receiver. */
import assert from "node:assert/strict";
import { Connection } from "../../lib/postgres/connection.ts";
import sql from "../../lib/postgres/outbox.sql" with { type: "text" };
import { SECOND_MS } from "../../lib/limits.ts";
import { realRandom, realTimers } from "../../lib/runtime/ports.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { eventually } from "../support/within.ts";
import { makeApi, makeEndpoint, makeTenant, TYPE } from "./support/api.ts";
import { makePlace, platformKey, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

const EVENTS = 9;
/** A relay that nobody wakes looks every 5 s. `deno task bench:postgres --only arrivals` measures it closely. */
const SOON_MS = 2.5 * SECOND_MS;

Deno.test(
  "outbox in PostgreSQL: a commit wakes the service, which sends its event at once",
  { ignore: whyNoPostgres !== null },
  async () => {
    await using receiver = startReceiver();
    await using server = await PgServer.start();
    const app = await Connection.open(server.url(), { timers: realTimers, random: realRandom });
    await app.run(sql);
    await using place = await makePlace({ PM_OUTBOX: server.url(), PM_ALLOWED_TARGETS: receiver.target });
    const call = makeApi(place.env.PM_PORT!, await platformKey(place.env));
    await using _service = await startService(place.env);
    const tenant = await makeTenant(call, "producer");
    await makeEndpoint(call, tenant, receiver.url("/"));

    const took: number[] = [];
    for (let i = 1; i <= EVENTS; i++) {
      const sent = performance.now();
      await app.rows("select pylota.emit($1, 'order-1', $2, $3)", [tenant, TYPE, `{"n": "${i}"}`]);
      await eventually(`event ${i} arrives`, () => receiver.arrivals.length === i);
      took.push(performance.now() - sent);
    }
    app.close();
    const half = took.sort((a, b) => a - b)[EVENTS >> 1]!;
    assert.ok(half < SOON_MS, `half of the events take ${half.toFixed(0)} ms from their commit on`);
  },
);
