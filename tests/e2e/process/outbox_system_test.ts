/** An application's outbox in PostgreSQL, from its commit to a customer's receiver. */
import assert from "node:assert/strict";
import { Connection } from "../../../lib/postgres/connection.ts";
import sql from "../../../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../../support/postgres_ports.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually } from "../../support/within.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "./support/api.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

for (const isRemote of [false, true]) {
  Deno.test(
    `outbox in PostgreSQL: a commit's event is delivered, and its copy follows the service's setting and erasures (${
      isRemote ? "pylota-webhooks relay" : "PM_OUTBOX"
    })`,
    { ignore: whyNoPostgres !== null },
    async () => {
      await using stack = new AsyncDisposableStack();
      const receiver = stack.use(startReceiver()), PM_OUTBOX = (await sharedPostgres()).url();
      const app = stack.adopt(await Connection.open(PM_OUTBOX, postgresPorts), (open) => open.close());
      await app.run(sql);
      const { env } = stack.use(
        await makePlace({ PM_OUTBOX_KEEP_MINUTES: "60", PM_ALLOWED_TARGETS: receiver.target }),
      );
      const call = makeApi(env.PM_PORT!, FIRST_KEY);
      stack.use(await startService(isRemote ? env : { ...env, PM_OUTBOX }));
      const client = { PYLOTA_URL: `http://127.0.0.1:${env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
      if (isRemote) stack.use(spawn("pylota-webhooks", { ...client, PM_OUTBOX }, ["relay"]));
      const tenant = await makeTenant(call, "producer");
      await makeEndpoint(call, tenant, receiver.url("/"));
      const hasCopies = (numbers: string): Promise<unknown> =>
        eventually(`the copies are ${numbers}`, async () => {
          const [row] = await app.rows(
            "select string_agg(data ->> 'n', ',' order by data ->> 'n') as n from pylota.relayed",
          );
          return row!.n === numbers;
        });

      for (const n of ["61", "59", "0"]) {
        await app.rows("select pylota.emit($1, 'order-1', $2, $3, $4)", [
          tenant,
          TYPE,
          `{"n": "${n}"}`,
          `event-${n}`,
        ]);
      }
      const { body } = await eventually(
        "the event arrives",
        () => receiver.arrivals.find(({ body }) => body.includes('"61"')),
      );
      assert.deepEqual(JSON.parse(body).data, { n: "61" });
      await hasCopies("0,59,61");
      await app.run(
        "update pylota.relayed set relayed_at = relayed_at - (data ->> 'n')::int * interval '1 min'",
      );
      await expecting(204, call("DELETE", "/v1/events/event-0/payload"));
      await hasCopies("59");
    },
  );
}
