/** A role that may open fewer connections than an instance wants. */
import assert from "node:assert/strict";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { expecting } from "../../../e2e/process/support/api.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { psql } from "../../../support/psql.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";
import { eventually, within } from "../../../support/within.ts";
import { open, test } from "../postgres/support.ts";
import { cutConnections, startWatched } from "./support.ts";

const createRole = (limit: number): string =>
  `create role hooks login connection limit ${limit}; grant create on database postgres to hooks`;

test("with two connections the service delivers, at the start and after a cut, and says that they are short", async () => {
  const server = await sharedPostgres();
  await psql(server.url(), createRole(2));
  await using receiver = startReceiver();
  await using s = await startWatched({
    PM_STORE: server.url("postgres", "hooks"),
    PM_ALLOWED_TARGETS: receiver.target,
  });
  await expecting(201, s.call("POST", "/v1/webhooks", { url: receiver.url("/in"), events: ["order.*"] }));
  const deliver = async (): Promise<void> => {
    const events = await Promise.all(Array.from({ length: 20 }, () => expecting(201, s.send())));
    await eventually(
      "all arrive",
      () => events.every(({ event }) => receiver.arrivals.some(({ body }) => body.includes(event.id))),
    );
  };
  await deliver();
  await s.readiness(200, /Connections are short/);
  await s.service.says(/"store_connections_short"/);
  assert.match((await s.call("GET", "/health")).text, /Connections are short/);
  assert.match((await s.call("GET", "/metrics")).text, /^store_connections_missing [34]$/m);
  await psql(server.url(), cutConnections("hooks"));
  await eventually("an event is accepted again", async () => (await s.send()).status === 201);
  await deliver();
  await psql(server.url(), "alter role hooks connection limit 5");
  await s.readiness(200, /The store responds/);
  assert.equal((await s.service.end("SIGTERM")).code, 0, s.service.output);
});

test("an instance that is left one connection reads, writes, wakes the others and polls", async () => {
  const server = await sharedPostgres();
  await psql(server.url(), createRole(10));
  using short = await open(server.url("postgres", "hooks")), other = await open(server.url());
  const [polled, heard] = [short, other].map(({ kv }) => new Promise((resolve) => kv.listenQueue(resolve)));
  await psql(server.url(), `alter role hooks connection limit 1; ${cutConnections("hooks")}`);
  await eventually("four are refused", () => short.missingConnections!() === 4);
  await within("it commits", short.kv.atomic().set(storeKeys.probe(), 1).enqueue("due").commit());
  assert.equal((await within("it reads", short.kv.get(storeKeys.probe()))).value, 1);
  assert.deepEqual(await within("both look for work", Promise.all([polled, heard])), [null, "due"]);
});
