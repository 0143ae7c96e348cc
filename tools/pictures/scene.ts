/**
 * The service that the pictures show: a shop's platform after a day of traffic, with one receiver that is down and one
 * that rejects an event type. Only the clock and the receivers are simulated, and no delivery opens a socket.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { Pylota } from "../../clients/js/index.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../lib/limits.ts";
import type { Dialer, DialRequest, DialResult } from "../../lib/runtime/ports.ts";
import type { Config } from "../../lib/settings/config.ts";
import { permission } from "../../lib/store/rows/control.ts";
import { startServer } from "../../main.ts";
import { parseConfig } from "../../runtimes/deno/config.ts";
import { noNames } from "../../tests/support/no_names.ts";

export interface Scene extends AsyncDisposable {
  url: string;
  key: string;
  hooks: Pylota;
  /** The endpoint that rejects `invoice.paid`, and an event that it rejected. */
  endpointId: string;
  eventId: string;
}

/** The tenant whose portal is shown. */
export const CUSTOMER = "copperleaf";

const TYPES: Readonly<Record<string, string>> = {
  "order.created": "A customer placed an order.",
  "order.paid": "The payment for an order arrived.",
  "invoice.paid": "An invoice was paid in full.",
  "order.shipped": "An order left the warehouse.",
};
const TENANTS: Readonly<Record<string, string>> = {
  [CUSTOMER]: "Copperleaf Retail",
  quayside: "Quayside Logistics",
  birch: "Birch Foods",
};
const ENDPOINTS: readonly [tenant: string, description: string, host: string, events: string[]][] = [
  ["birch", "Orders", "birch", ["order.*"]],
  ["quayside", "Dispatch", "dispatch", ["*"]],
  [CUSTOMER, "Shipping labels", "labels", ["order.paid"]],
  [CUSTOMER, "Data warehouse", "data", ["*"]],
  [CUSTOMER, "ERP sync", "erp", ["order.*", "invoice.paid"]],
];
/** How long ago the two receivers began to fail. */
const FAULT_AGE_MS = 40 * MINUTE_MS;

export async function startScene(): Promise<Scene> {
  let agoMs = DAY_MS;
  const secret = (): string => crypto.getRandomValues(new Uint8Array(32)).toBase64();
  const config = parseConfig({
    PM_ENV: "test",
    PM_ENV_NAME: "Production",
    PM_HOST: "127.0.0.1",
    PM_PORT: "0",
    PM_STORE: ":memory:",
    PM_LOG: "off",
    PM_MASTER_KEY: secret(),
    PM_KEY_PEPPER: secret(),
    PM_HASH_KEY: secret(),
  }) as Config;
  const dialer: Dialer = {
    resolvesNames: true,
    dial: (request) => sleep(30 + 40 * Math.random(), respond(request, agoMs < FAULT_AGE_MS)),
    close: async () => {},
  };
  const server = await startServer(config, {
    host: { resolver: noNames, now: () => Date.now() - agoMs, platformDialer: () => dialer },
  });
  const { secret: key } = await createKey(
    { ...server.services, pepper: server.services.config.keyPepper, mode: "test" },
    { name: "Operations", level: "platform", permissions: [...permission.options], expires_at: null },
    null,
  );
  const url = `http://127.0.0.1:${server.port}`, hooks = new Pylota(key, { url });
  const endpointId = await createAccounts(hooks);
  for (let order = 1000; agoMs > 0; order++) {
    const ordersPerHour = 10 + 5 * Math.cos(agoMs / (4 * HOUR_MS));
    agoMs = Math.max(0, agoMs - Math.round(HOUR_MS / ordersPerHour));
    await hooks.sendBatch(eventsOf(order));
    if (agoMs < FAULT_AGE_MS) await server.sweep(); // Timers do not notice that the clock has jumped.
    await server.system.idle();
  }
  const attempts = await Array.fromAsync(hooks.deliveries.list(endpointId, { status: "failed" }));
  const eventId = attempts.at(-1)!.event_id;
  return {
    url,
    key,
    hooks,
    endpointId,
    eventId,
    [Symbol.asyncDispose]: async () => void await server.stop(),
  };
}

/** @returns the id of the last endpoint */
async function createAccounts(hooks: Pylota): Promise<string> {
  for (const [type, description] of Object.entries(TYPES)) {
    await hooks.eventTypes.put(type, { description, schema: { type: "object" }, example: dataOf(1000) });
  }
  for (const [tenant, name] of Object.entries(TENANTS)) await hooks.tenants.put(tenant, { name });
  let id = "";
  for (const [tenant, description, host, events] of ENDPOINTS) {
    const url = `https://${host}.example.com/webhooks`;
    ({ id } = await hooks.webhooks.create(tenant, { url, description, events }));
  }
  return id;
}

const dataOf = (order: number): Record<string, unknown> => ({
  order_id: `ord_${order}`,
  amount: 990 + order * 137 % 9000,
  currency: "EUR",
});

const eventsOf = (
  order: number,
): { tenant: string; type: string; owner: string; data: Record<string, unknown> }[] =>
  Object.keys(TENANTS).flatMap((tenant) =>
    Object.keys(TYPES).map((type) => ({ tenant, type, owner: `ord_${order}`, data: dataOf(order) }))
  );

function respond({ url, body }: DialRequest, hasFaults: boolean): DialResult {
  const response = (status: number, text: string): DialResult => ({
    kind: "response",
    status,
    retryAfter: null,
    body: new TextEncoder().encode(text),
  });
  if (hasFaults && url.host.startsWith("dispatch.")) return response(503, "no healthy upstream");
  if (hasFaults && url.host.startsWith("erp.") && new TextDecoder().decode(body).includes("invoice.paid")) {
    return response(422, '{"error":"Tax code VAT-19 is not configured"}');
  }
  return response(200, '{"ok":true}');
}
