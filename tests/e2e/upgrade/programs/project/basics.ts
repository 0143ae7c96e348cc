/** What programs of 0.11.0 and of 0.12.0 have in common. */
import assert from "node:assert/strict";
import { once } from "node:events";
import process from "node:process";
import express from "express";
import { Pylota, PylotaError, VerificationError, verify } from "pylota";
import { Outbox } from "pylota/durable-object";
import { webhook as forExpress } from "pylota/express";
import { webhook as forFetch } from "pylota/fetch";
import type { EventData, ParcelSent, WebhookEvent } from "./events.ts";
import { SqliteStorage } from "./sqlite_storage.ts";

const { PYLOTA_KEY, PYLOTA_URL, RECEIVER_PORT } = process.env;
export const hooks = new Pylota<EventData>(PYLOTA_KEY, { url: PYLOTA_URL, timeoutMs: 60_000, retries: 0 });
export const tenant = crypto.randomUUID(), url = `http://127.0.0.1:${RECEIVER_PORT}`;
await hooks.tenants.put(tenant, { name: "Acme" });

/** Sends the data in each way, and receives it in each way. */
export async function roundTrip(data: ParcelSent): Promise<void> {
  const { id, secret } = await hooks.webhooks.create(tenant, { url, events: ["parcel.sent"] });
  const app = express(), server = app.listen(Number(RECEIVER_PORT), "127.0.0.1");
  app.post("/", (request, response, next) =>
    forExpress<WebhookEvent>(secret, (event) => {
      response.once("finish", () => server.emit("webhook", event, request.headers));
    })(request, response, next));
  await once(server, "listening");

  const outbox = new Outbox<EventData>(new SqliteStorage(), PYLOTA_KEY, { url: PYLOTA_URL });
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
  // @ts-expect-error: an endpoint needs a URL
  await assert.rejects(hooks.webhooks.create(tenant, { events: ["*"] }), PylotaError);
  server.close().closeAllConnections();
}
