/** Uses each function and class of the JavaScript client as the manual teaches. The next release must run it. */
import assert from "node:assert/strict";
import { once } from "node:events";
import process from "node:process";
import express from "express";
import pg from "pg";
import {
  BatchError,
  challengeResponse,
  emit,
  type KeyCreate,
  Pylota,
  PylotaError,
  stringify,
  VerificationError,
  verify,
  type WebhookCreate,
} from "pylota";
import { Outbox as ObjectOutbox } from "pylota/durable-object";
import { webhook as forExpress } from "pylota/express";
import { webhook as forFetch } from "pylota/fetch";
import { Outbox, RecordingPylota, sign, startService } from "pylota/testing";
import type { EventData, ParcelSent, Person, Ship, Stop, WebhookEvent } from "./events.ts";
import { SqliteStorage } from "./sqlite_storage.ts";

const { PYLOTA_KEY, PYLOTA_URL, RECEIVER_PORT } = process.env;
const hooks = new Pylota<EventData>(PYLOTA_KEY, { url: PYLOTA_URL, timeoutMs: 60_000, retries: 0 });
const tenant = crypto.randomUUID(), url = `http://127.0.0.1:${RECEIVER_PORT}`;
await hooks.tenants.put(tenant, { name: "Acme" });

/** Sends the data in each way, and receives it in each way. */
async function roundTrip(data: ParcelSent): Promise<void> {
  const { id, secret } = await hooks.webhooks.create(tenant, { url, events: ["parcel.sent"] });
  const app = express(), server = app.listen(Number(RECEIVER_PORT), "127.0.0.1");
  app.post("/", (request, response, next) =>
    forExpress<WebhookEvent>(secret, (event) => {
      response.once("finish", () => server.emit("webhook", event, request.headers));
    })(request, response, next));
  await once(server, "listening");

  const outbox = new ObjectOutbox<EventData>(new SqliteStorage(), PYLOTA_KEY, { url: PYLOTA_URL });
  const senders = [
    () => hooks.send(tenant, "parcel.sent", data, { owner: "parcel-1" }),
    () => hooks.sendBatch([{ tenant, type: "parcel.sent", data }]),
    () => (outbox.emit(tenant, "parcel.sent", data), outbox.alarm()),
  ];
  for (const send of senders) {
    const [[event, headers]] = await Promise.all([once(server, "webhook"), send()]),
      body = JSON.stringify(event);
    assert.deepEqual((await verify<WebhookEvent>(secret, headers, body)).data, data);
    await assert.rejects(verify(secret, headers, "{}"), VerificationError);
    const handler = forFetch<WebhookEvent>(secret, (event) => assert.deepEqual(event.data, data));
    assert.equal((await handler(new Request(url, { method: "POST", headers, body }))).status, 204);
  }
  assert.equal(
    (await Array.fromAsync(hooks.events.list(tenant, { type: "parcel.sent", limit: 2 }))).length,
    3,
  );
  assert.match((await hooks.portal(tenant, { mode: "read" })).url, /token=/);
  await hooks.webhooks.delete(id);
  await assert.rejects(
    hooks.webhooks.get(id),
    (error) => error instanceof PylotaError && error.status === 404,
  );
  await assert.rejects(hooks.webhooks.create(tenant, { events: ["*"] }), PylotaError);
  server.close().closeAllConnections();
}

const recipient: Person = { name: "Ada" },
  route: Stop = { then: { city: "Riga" } },
  carrier: Ship = { tons: 2 };
const data = { recipient, route, carrier };
await roundTrip(data);

const key: KeyCreate = { name: "viewer", level: "platform", role: "viewer" };
assert.equal((await hooks.keys.create(key)).role, "viewer");

const credentials = {
  region: "eu-west-1",
  access_key_id: "AKIAEXAMPLE",
  secret_access_key: "example-secret",
};
const queue: WebhookCreate = {
  events: ["parcel.sent"],
  destination: { kind: "sqs", queue_url: `${url}/123456789012/parcels`, endpoint_url: url, ...credentials },
};
const { secret, destination } = await hooks.webhooks.create(tenant, queue);
assert.equal(destination?.kind, "sqs");

const { headers, body } = await sign<EventData>(secret, { type: "parcel.sent", data });
assert.deepEqual((await verify<WebhookEvent>(secret, headers, body, { toleranceSeconds: 600 })).data, data);
assert.notEqual(
  await challengeResponse(secret, "a".repeat(32)),
  await challengeResponse(secret, "b".repeat(32)),
);
assert.equal(stringify(new Set([1])), "[1]");

const recorder = new RecordingPylota<EventData>();
await recorder.send(7, "parcel.sent", data);
assert.deepEqual(recorder.sent, [{ tenant: "7", type: "parcel.sent", data }]);

await using service = await startService<EventData>({
  types: "event-types.yaml",
  command: "./pylota-webhooks",
});
await service.hooks.send(7, "parcel.sent", data);
assert.deepEqual((await service.waitFor("parcel.sent", { tenant: 7, timeoutMs: 60_000 })).data, data);

assert.equal((await hooks.send(tenant, "parcel.sent", data, { priority: "low" })).duplicate, false);
// @ts-expect-error: the data has no recipient
await assert.rejects(hooks.sendBatch([{ tenant, type: "parcel.sent", data: {} }]), BatchError);

const db = new pg.Client(process.env.DATABASE_URL), outbox = new Outbox<EventData>(db);
await db.connect();
await outbox.install();
await outbox.clear();
await assert.rejects(emit<EventData>(db, { tenant, type: "parcel.sent", data }), /not in a transaction/);
for (const end of ["rollback", "commit"]) {
  await db.query("begin");
  await emit<EventData>(db, { tenant, type: "parcel.sent", data, owner: end, priority: "low" });
  await db.query(end);
}
assert.deepEqual((await outbox.events()).map((event) => [event.owner, event.data]), [["commit", data]]);
await db.end();
