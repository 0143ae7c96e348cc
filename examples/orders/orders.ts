/**
 * A small shop. An order is paid and its event exists in one commit. A service on the same store delivers the
 * event. The shop receives it at `/hook`, as any customer would, and confirms the order once.
 */
import { makeOutbox, verify, WebhookVerificationError } from "@pylota/webhooks";

export interface Order {
  id: string;
  amount: number;
  state: "open" | "paid" | "confirmed";
}

export interface Shop {
  /** The store that the service runs on. All keys of the shop begin with `shop`. */
  kv: Deno.Kv;
  /** Whose events they are: `ten_…`. */
  tenant: string;
  /** The endpoint's secret: `whsec_…`. */
  secret: string;
}

const orderKey = (id: string): Deno.KvKey => ["shop", "order", id];
const seenKey = (webhookId: string): Deno.KvKey => ["shop", "seen", webhookId];

const PATHS = { orders: "/orders", hook: "/hook" };

/** The shop's HTTP side. */
export function makeShop({ kv, tenant, secret }: Shop): (request: Request) => Promise<Response> {
  const outbox = makeOutbox(kv);

  async function create(request: Request): Promise<Response> {
    const { id, amount } = await request.json();
    if (typeof id !== "string" || typeof amount !== "number") {
      return new Response("id and amount", { status: 400 });
    }
    const key = orderKey(id), order: Order = { id, amount, state: "open" };
    const { ok } = await kv.atomic().check({ key, versionstamp: null }).set(key, order).commit();
    return ok ? Response.json(order, { status: 201 }) : new Response("it exists", { status: 409 });
  }

  /**
   * Pays an order and appends its event in one commit. If somebody else changed the order meanwhile, it looks
   * again.
   */
  async function pay(id: string): Promise<Response> {
    for (;;) {
      const entry = await kv.get<Order>(orderKey(id));
      if (entry.value === null) return new Response("no such order", { status: 404 });
      if (entry.value.state !== "open") return Response.json(entry.value);
      const paid: Order = { ...entry.value, state: "paid" };
      const operation = kv.atomic().check(entry).set(entry.key, paid);
      await outbox.append(operation, {
        tenant,
        owner: `order-${id}`,
        type: "order.paid",
        data: { order_id: id, amount: paid.amount },
      });
      if ((await outbox.commit(operation)).ok) return Response.json(paid);
    }
  }

  /** Takes a delivery. It may come more than once. A row under the webhook's id lets it count once. */
  async function receive(request: Request): Promise<Response> {
    const body = await request.text();
    try {
      const { id: webhookId } = verify(secret, request.headers, body);
      const event = JSON.parse(body);
      // A test event has the type's example as its data.
      if (event.type !== "order.paid" || event.test) return new Response(null, { status: 204 });
      const entry = await kv.get<Order>(orderKey(event.data.order_id));
      if (entry.value === null) return new Response("no such order", { status: 404 });
      const seen = seenKey(webhookId);
      const { ok } = await kv.atomic()
        .check({ key: seen, versionstamp: null }, entry)
        .set(seen, true)
        .set(entry.key, { ...entry.value, state: "confirmed" })
        .commit();
      // Not ok: it was seen before, or the order changed meanwhile. Only then is another delivery of use.
      return new Response(null, { status: ok || (await kv.get(seen)).value === true ? 204 : 409 });
    } catch (error) {
      if (error instanceof WebhookVerificationError) return new Response(error.fault, { status: 400 });
      throw error;
    }
  }

  return async (request) => {
    const { pathname } = new URL(request.url), { method } = request;
    const [, id, action] = /^\/orders\/([\w-]{1,64})(?:\/(pay))?$/.exec(pathname) ?? [];
    if (method === "POST" && pathname === PATHS.orders) return await create(request);
    if (method === "POST" && pathname === PATHS.hook) return await receive(request);
    if (method === "POST" && id && action) return await pay(id);
    if (method === "GET" && id && !action) {
      const { value } = await kv.get<Order>(orderKey(id));
      return value === null ? new Response("no such order", { status: 404 }) : Response.json(value);
    }
    return new Response("not found", { status: 404 });
  };
}
