/** A crash of the PostgreSQL server that holds both the store and an application's outbox. */
import { Connection } from "../../lib/postgres/connection.ts";
import sql from "../../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../../runtimes/deno/sockets.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../../tests/e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../tests/e2e/process/support/process.ts";
import { SECRETS } from "../../tests/e2e/process/support/remote_place.ts";
import { PgServer } from "../../tests/support/postgres.ts";
import { eventually } from "../../tests/support/within.ts";
import type { Found } from "../roles/role.ts";

async function timed(work: () => Promise<unknown>): Promise<number> {
  const at = performance.now();
  await work();
  return performance.now() - at;
}

export async function outage(): Promise<Found> {
  await using server = await PgServer.start({ settings: { fsync: "on" } });
  const run = async (statement: string) => {
    const connection = await Connection.open(server.url(), postgresPorts);
    await connection.run(statement).finally(() => connection.close());
  };
  await run(sql);
  await using place = await makePlace({ ...SECRETS, PM_STORE: server.url(), PM_OUTBOX: server.url() });
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "producer");
  const append = () => call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "appended" } });
  await expecting(201, append());

  await server.stop("immediate");
  const refusedMs = await timed(() => expecting(503, append()));
  await server.go();
  const [acceptedMs, relayedMs] = await Promise.all([
    timed(() => eventually("an event is accepted", async () => (await append()).status === 201)),
    timed(async () => {
      await run(`select pylota.emit('${tenant}', 'relayed', '${TYPE}', '{"n": "1"}')`);
      const events = `/v1/tenants/${tenant}/events?type=${TYPE}`;
      // Only the relayed event has an owner, and so a sequence.
      await eventually("it is relayed", async () => /"sequence":1\b/.test((await call("GET", events)).text));
    }),
  ]);
  return { refusedMs, acceptedMs, relayedMs };
}
