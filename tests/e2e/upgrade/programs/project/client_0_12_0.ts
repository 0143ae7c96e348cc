import assert from "node:assert/strict";
import { challengeResponse, type KeyCreate, stringify, verify, type WebhookCreate } from "pylota";
import { RecordingPylota, sign, startService } from "pylota/testing";
import { hooks, roundTrip, tenant, url } from "./basics.ts";
import type { EventData, Person, Ship, Stop, WebhookEvent } from "./events.ts";

const recipient: Person = { name: "Ada" },
  route: Stop = { then: { city: "Riga" } },
  carrier: Ship = { tons: 2 };
const data = { recipient, route, carrier };
await roundTrip(data);

const key: KeyCreate = { name: "viewer", level: "platform", role: "viewer" };
const permissions = key.permissions?.filter((permission) => permission.endsWith(":read"));
assert.equal(
  (await hooks.keys.create({ ...key, permissions: key.role ? undefined : permissions })).role,
  "viewer",
);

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
