/** What a user sets up through the API before the first event: a type, tenants, their keys and endpoints. */
import { Buffer } from "node:buffer";
import { type Call, expecting, makeTenantKey } from "../../tests/e2e/process/support/api.ts";
import { inParallel, SECRET } from "../payload.ts";
import { order, ORDER_TYPE, ORDERS_TYPE } from "../standard/order.ts";

const AT_ONCE = 16;

const TEXT = { type: "string" }, INTEGER = { type: "integer" }, NUMBER = { type: "number" };
const object = (required: Record<string, object>, optional: Record<string, object> = {}): object => ({
  type: "object",
  properties: { ...required, ...optional },
  required: Object.keys(required),
});

/** Every order is checked against it. */
const ORDER_SCHEMA = object({
  order_id: TEXT,
  customer: object({ id: TEXT, name: TEXT, email: TEXT }),
  currency: TEXT,
  total: NUMBER,
  created_at: TEXT,
}, { items: { type: "array", items: object({ id: TEXT, quantity: INTEGER, unit_price: NUMBER }) } });

export async function createEventType(call: Call): Promise<void> {
  const types = {
    [ORDER_TYPE]: { description: "An order was paid.", schema: ORDER_SCHEMA, example: order(0) },
    [ORDERS_TYPE]: {
      description: "Orders were exported.",
      schema: object({ orders: { type: "array", items: ORDER_SCHEMA } }),
      example: { orders: [order(0)] },
    },
  };
  for (const [name, type] of Object.entries(types)) {
    await expecting(201, call("PUT", `/v1/event-types/${name}`, type));
  }
}

/** An endpoint for all types, with the secret that the receivers check. */
export async function createEndpoint(call: Call, tenant: string, url: string): Promise<void> {
  const secret = `whsec_${Buffer.from(SECRET).toString("base64")}`;
  await expecting(201, call("POST", `/v1/tenants/${tenant}/webhooks`, { url, events: ["*"], secret }));
}

/** A tenant with an endpoint for each of `urls`. @param name is new in the store. @returns the tenants' API keys */
export async function createTenants(call: Call, name: string, urls: readonly string[]): Promise<string[]> {
  const keys: string[] = [];
  await inParallel(urls.length, AT_ONCE, async (i) => {
    const slug = `${name.replaceAll("_", "-")}-${i}`;
    const { id } = await expecting(201, call("POST", "/v1/tenants", { slug, name: slug }));
    await createEndpoint(call, id, urls[i]!);
    keys[i] = await makeTenantKey(call, id);
  });
  return keys;
}
