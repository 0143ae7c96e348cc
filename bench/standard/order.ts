/** The data of the standard load: a shop's order of about 970 bytes of JSON, with new random ids each time. */
import { nowMs } from "../payload.ts";

export const ORDER_TYPE = "order.paid", ORDERS_TYPE = "order.exported";

const FIRST_NAMES = ["Amara", "Jonas", "Mei", "Rafael", "Sofia"], LAST_NAMES = ["Novak", "Haddad", "Eriksen"];
const STREETS = ["Harbour Walk", "Park Avenue", "Church Row"], CITIES = ["Bristol", "Porto", "Ghent"];
const PRODUCTS = [
  "Grey wool blanket",
  "Ceramic tea pot",
  "Walnut book stand",
  "Steel water bottle",
  "Linen apron",
];

const below = (n: number): number => Math.floor(Math.random() * n);
const oneOf = (choices: readonly string[]): string => choices[below(choices.length)]!;
const hex = (digits: number): string => below(16 ** digits).toString(16).padStart(digits, "0");

/** @param items 4 make about 970 bytes, and each adds 125 */
export function order(n: number, items: number = 4): Record<string, unknown> {
  return {
    ...orderSummary(n),
    shipping_address: {
      line1: `${1 + below(200)} ${oneOf(STREETS)}`,
      city: oneOf(CITIES),
      postal_code: `${below(100_000)}`,
      country: "GB",
    },
    payment: { id: crypto.randomUUID(), method: "card", brand: "visa", last4: `${1_000 + below(9_000)}` },
    items: Array.from({ length: items }, () => ({
      id: `li_${hex(12)}`,
      sku: `SKU-${below(100_000)}`,
      title: oneOf(PRODUCTS),
      quantity: 1 + below(4),
      unit_price: below(9_000) / 100,
      tax_rate: 0.2,
      gift: false,
    })),
  };
}

/** An order without address, payment and items: about 300 bytes. The receiver's latency counts from `sent_at`. */
function orderSummary(n: number): Record<string, unknown> {
  return {
    n,
    sent_at: sentAt(),
    order_id: `ord_${hex(8)}${hex(8)}`,
    status: "paid",
    currency: oneOf(["EUR", "USD", "GBP"]),
    total: below(90_000) / 100,
    created_at: new Date(Date.now() - below(1e8)).toISOString(),
    customer: {
      id: `cus_${hex(7)}${hex(7)}`,
      name: `${oneOf(FIRST_NAMES)} ${oneOf(LAST_NAMES)}`,
      email: `${hex(8)}@example.com`,
      locale: "en-GB",
    },
  };
}

/** Unix ms in 15 digits, which is an ordinary number: a double holds it exactly as written. */
const sentAt = (): number => Math.round(nowMs() * 100) / 100;

/** Creating 40 orders for each request would take the load generator a good part of a core. */
const POOL_SIZE = 4_001;
const pool: string[] = [];

/** The JSON of `count` different orders in one object. */
export function ordersText(n: number, count: number): string {
  const orders = Array.from({ length: count }, (_, i) => {
    const at = (n * count + i) % POOL_SIZE;
    return pool[at] ??= JSON.stringify(order(at));
  });
  return `{"n":${n},"sent_at":${sentAt()},"orders":[${orders.join()}]}`;
}
