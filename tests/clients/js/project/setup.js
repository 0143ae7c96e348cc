// Makes an event type and a customer's endpoint at the URL that is given.
import { Pylota } from "pylota";

const hooks = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
await hooks.tenants.put("customer_42", { name: "Acme" });
const type = {
  description: "An order was paid.",
  schema: { type: "object" },
  example: { order_id: "ord_1" },
};
await hooks.eventTypes.put("order.paid", type);
const webhook = await hooks.webhooks.create("customer_42", { url: process.argv[2], events: ["order.paid"] });
console.log(JSON.stringify(webhook));
