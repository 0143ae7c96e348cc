/** What a user sets up through the API before the first event: a type, tenants, their keys and endpoints. */
import { Buffer } from "node:buffer";
import { type Call, expecting, makeTenantKey } from "../../tests/process/support/api.ts";
import { EVENT_TYPE, inParallel, invoice, SECRET } from "../payload.ts";

const AT_ONCE = 16;

const TEXT = { type: "string" }, INTEGER = { type: "integer" };
const object = (properties: Record<string, object>): object => ({
  type: "object",
  properties,
  required: Object.keys(properties),
});

/** Every event is checked against it. */
const INVOICE_SCHEMA = object({
  id: TEXT,
  customer: object({ id: TEXT, name: TEXT, email: TEXT }),
  currency: TEXT,
  amount_due: INTEGER,
  amount_paid: INTEGER,
  lines: { type: "array", items: object({ id: TEXT, quantity: INTEGER, unit_amount: INTEGER }) },
  paid_at: TEXT,
});

export async function createEventType(call: Call): Promise<void> {
  const type = { description: "An invoice was paid.", schema: INVOICE_SCHEMA, example: invoice(0) };
  await expecting(201, call("PUT", `/v1/event-types/${EVENT_TYPE}`, type));
}

/** A tenant with an endpoint for each of `urls`. @param name is new in the store. @returns the tenants' API keys */
export async function createTenants(call: Call, name: string, urls: readonly string[]): Promise<string[]> {
  const keys: string[] = [], secret = `whsec_${Buffer.from(SECRET).toString("base64")}`;
  await inParallel(urls.length, AT_ONCE, async (i) => {
    const slug = `${name.replaceAll("_", "-")}-${i}`;
    const { id } = await expecting(201, call("POST", "/v1/tenants", { slug, name: slug }));
    await expecting(201, call("POST", `/v1/tenants/${id}/webhooks`, { url: urls[i], events: ["*"], secret }));
    keys[i] = await makeTenantKey(call, id);
  });
  return keys;
}
