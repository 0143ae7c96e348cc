import assert from "node:assert/strict";
import type { KeyCreate, WebhookCreate } from "pylota";
import { hooks, roundTrip, tenant, url } from "./basics.ts";
import type { ParcelSent_Stop } from "./events.ts";

const route: ParcelSent_Stop = { city: "Oslo", then: { city: "Riga" } };
await roundTrip({ recipient: { name: "Ada" }, route });

interface Described extends WebhookCreate {
  description: string;
}

async function register(endpoint: WebhookCreate, key: KeyCreate): Promise<void> {
  if (endpoint.auth?.type === "oauth2") assert.ok(endpoint.auth.client_secret.length > 0);
  const described: Described = { ...endpoint, description: endpoint.url.toUpperCase() };
  assert.equal((await hooks.webhooks.create(tenant, described)).description, described.description);
  const { permissions } = await hooks.keys.create(key);
  assert.ok(key.permissions.every((permission) => permissions.includes(permission)));
}

await register({ url, events: ["parcel.sent"] }, {
  name: "reader",
  level: "platform",
  permissions: ["events:read"],
});
