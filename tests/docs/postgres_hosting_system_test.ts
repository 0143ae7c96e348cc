/** Follows the move by logical replication in docs/operate/move-store.md, between two real servers. */
import assert from "node:assert/strict";
import { openStore } from "../support/deno_store.ts";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { psql } from "../support/psql.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, program } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

const PAGE = "docs/operate/move-store.md";

Deno.test(`${PAGE}: a service moves by logical replication`, { ignore: whyNoPostgres !== null }, async () => {
  await using source = await PgServer.start({ settings: { wal_level: "logical" } });
  await using target = await PgServer.start();
  await using receiver = startReceiver();
  const OLD = source.url(), NEW = target.url();
  await using place = await makePlace({ PM_STORE: OLD, PM_ALLOWED_TARGETS: receiver.target });
  const PATH = await pathWithCommand(place.folder);
  const run = async (stdin: string, more: Record<string, string> = {}): Promise<void> => {
    const ran = await program("sh", ["-eu"], {
      env: { PATH, OLD, NEW, ...more },
      stdin,
    });
    assert.equal(ran!.code, 0, ran!.text);
  };
  const [begin, copy, finish, promote] = (await blocksOf(PAGE)).filter(({ mark }) =>
    mark.includes("postgres_hosting")
  )
    .map(({ code }) => code);
  const [dumpSchema, ...subscribe] = begin!.split("\n");
  const call = makeApi(place.env.PM_PORT!, await platformKey(place.env));
  const deliver = async (count: number): Promise<void> => {
    const event = { tenant: "shop", owner: "order-1", type: "order.paid", data: {} };
    await expecting(201, call("POST", "/v1/events", event));
    await eventually("it arrives", () => receiver.arrivals.length >= count);
  };

  await using before = await startService(place.env);
  await expecting(201, call("PUT", "/v1/tenants/shop", { name: "Shop" }));
  await expecting(201, call("PUT", "/v1/event-types/order.paid", { schema: { type: "object" } }));
  const endpoint = { url: receiver.url("/in"), events: ["*"] };
  const { id } = await expecting(201, call("POST", "/v1/tenants/shop/webhooks", endpoint));
  await deliver(1);
  const grants = (await blocksOf("docs/reference/postgres-views.md"))[0]!.code;
  await psql(OLD, grants);
  await psql(NEW, `${grants.split("\n")[0]} create database restored`);
  // A restore on another server needs the same roles as the move.
  await run('pg_dump --format=custom "$OLD" | pg_restore --no-owner --dbname="$RESTORED"', {
    RESTORED: target.url("restored"),
  });
  assert.equal(
    await psql(target.url("restored", "analyst"), "select count(*) from pylota_store.events"),
    "1",
  );
  await run(dumpSchema!);
  await assert.rejects(openStore(NEW), /pylota_store\.release is empty\. Copy the rows/);
  await run([...subscribe, copy].join("\n"));
  await deliver(2);
  await before.end("SIGTERM");
  await run(finish!);
  assert.equal(await psql(NEW, "select last_value from pylota_store.versions"), "1");

  await run(promote!, { PM_STORE: NEW });
  await using _after = await startService({ ...place.env, PM_STORE: NEW });
  await expecting(200, call("PATCH", `/v1/webhooks/${id}`, { description: "moved" }));
  await deliver(3);
  const sequences = receiver.arrivals.map(({ body }) => JSON.parse(body).sequence);
  assert.deepEqual(sequences.map((one) => Math.min(one, 3)), [1, 2, 3]);
  assert.doesNotMatch(target.log, /serialization_failure/);
});
