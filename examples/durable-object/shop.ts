/** One customer's orders. Each change and its event are one transaction, and unpaid orders expire by an alarm. */
// In your project: import { Outbox } from "pylota/durable-object";
import { Outbox, type OutboxStorage } from "../../clients/js/durable_object.js";

export interface Env {
  SHOP: { getByName(name: string): { fetch(request: Request): Promise<Response> } };
  PYLOTA_URL: string;
  PYLOTA_KEY: string;
}

interface Order {
  tenant: string;
  id: string;
  total: number;
  paid: number;
  /** Null once it is paid or has expired. */
  expires_at: number | null;
}

class RequestError extends Error {}

export class Shop {
  readonly #storage: OutboxStorage;
  readonly #outbox: Outbox;

  constructor(ctx: { storage: OutboxStorage }, env: Env) {
    this.#storage = ctx.storage;
    this.#outbox = new Outbox(ctx.storage, env.PYLOTA_KEY, { url: env.PYLOTA_URL });
    ctx.storage.sql.exec(`create table if not exists orders (
      id text primary key, tenant text not null, total integer not null, paid integer not null, expires_at integer
    )`);
  }

  async fetch(request: Request): Promise<Response> {
    const [, , tenant = "", kind, id = ""] = new URL(request.url).pathname.split("/");
    const body = await request.json().catch(() => null) ?? {};
    const actions: Record<string, () => unknown> = {
      "PUT orders": () => this.#create(tenant, id, body.total, body.expires_in_s ?? 3_600),
      "POST orders": () => this.#pay(id, body.amount),
      "GET orders": () => this.#orders("select * from orders where id = ?", id)[0] ?? null,
      "GET outbox": () => ({ ...this.#outbox.status(), events: this.#outbox.parked().data }),
      "POST outbox": () => this.#outbox.retry(id, body),
      "DELETE outbox": () => this.#outbox.discard(id),
    };
    const action = actions[`${request.method} ${kind}`];
    if (action === undefined) return new Response("Cannot find this route.\n", { status: 404 });
    try {
      return Response.json(this.#storage.transactionSync(action));
    } catch (error) {
      if (!(error instanceof RequestError || error instanceof TypeError)) throw error;
      return Response.json({ error: error.message }, { status: 400 });
    }
  }

  /** The outbox sends its events, and calls the handler only when the shop's own alarm is due. */
  alarm(): Promise<void> {
    return this.#outbox.alarm(() => this.#storage.transactionSync(() => this.#expireOrders()));
  }

  #create(tenant: string, id: string, total: unknown, expiresInS: unknown): Order {
    const expiresAt = Date.now() + 1_000 * positive(expiresInS, "expires_in_s");
    const insert = "insert or ignore into orders values (?, ?, ?, 0, ?) returning *";
    const [order] = this.#orders(insert, id, tenant, positive(total, "total"), expiresAt);
    if (order === undefined) throw new RequestError("Cannot create the order: it exists. Use another id.");
    this.#emit("order.created", order);
    if (expiresAt < (this.#outbox.getAlarm() ?? Infinity)) this.#outbox.setAlarm(expiresAt);
    return order;
  }

  #pay(id: string, amount: unknown): Order {
    const update = `update orders set paid = paid + ?1, expires_at = iif(paid + ?1 < total, expires_at, null)
      where id = ?2 and expires_at is not null returning *`;
    const [order] = this.#orders(update, positive(amount, "amount"), id);
    if (order === undefined) throw new RequestError("Cannot pay: no open order has this id. Create one.");
    this.#emit("order.paid", order);
    // Checked last, to show that a throw undoes the payment and its event together.
    if (order.paid > order.total) throw new RequestError("Cannot pay more than the total. Pay less.");
    return order;
  }

  #expireOrders(): void {
    const update = "update orders set expires_at = null where expires_at <= ? returning *";
    for (const order of this.#orders(update, Date.now())) this.#emit("order.expired", order);
    const [next] = this.#orders(
      "select * from orders where expires_at is not null order by expires_at limit 1",
    );
    if (next !== undefined) this.#outbox.setAlarm(next.expires_at!);
  }

  #emit(type: string, { tenant, id, total, paid }: Order): void {
    this.#outbox.emit(tenant, type, { order_id: id, total, paid }, { owner: id });
  }

  #orders(query: string, ...values: (string | number)[]): Order[] {
    return this.#storage.sql.exec(query, ...values).toArray() as unknown as Order[];
  }
}

function positive(value: unknown, name: string): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value > 0) return value;
  throw new RequestError(`Cannot accept the request: ${name} is not valid. Give a positive integer.`);
}
