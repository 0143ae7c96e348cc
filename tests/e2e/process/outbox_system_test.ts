/** An application's outbox in PostgreSQL, from its commit to a customer's receiver. */
import assert from "node:assert/strict";
import { Connection } from "../../../lib/postgres/connection.ts";
import sql from "../../../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../../support/postgres_ports.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually } from "../../support/within.ts";
import { makeApi, makeEndpoint, makeTenant, TYPE } from "./support/api.ts";
import { FIRST_KEY, makePlace, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

Deno.test(
  "outbox in PostgreSQL: a service with PM_OUTBOX delivers the event of a commit",
  { ignore: whyNoPostgres !== null },
  async () => {
    await using receiver = startReceiver();
    await using server = await PgServer.start();
    const app = await Connection.open(server.url(), postgresPorts);
    await app.run(sql);
    await using place = await makePlace({ PM_OUTBOX: server.url(), PM_ALLOWED_TARGETS: receiver.target });
    const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
    await using _service = await startService(place.env);
    const tenant = await makeTenant(call, "producer");
    await makeEndpoint(call, tenant, receiver.url("/"));

    await app.rows("select pylota.emit($1, 'order-1', $2, $3)", [tenant, TYPE, '{"n": "1"}']);
    app.close();
    const { body } = await eventually("the event arrives", () => receiver.arrivals[0]);
    assert.deepEqual(JSON.parse(body).data, { n: "1" });
  },
);
