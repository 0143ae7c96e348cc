import { Pylota } from "pylota";

const hooks = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL });
const { event } = await hooks.send("customer_42", "order.paid", { order_id: "ord_1", amount: 42.5 });
const { url } = await hooks.portal("customer_42");
const events = Array.from(
  { length: 1001 },
  (_, i) => ({ tenant: "customer_42", type: "order.paid", data: { i } }),
);
const answers = await hooks.sendBatch(events);
const accepted = answers.filter((answer) => "event" in answer).length;
console.log(JSON.stringify({ event: event.id, portal: url, batch: accepted }));
