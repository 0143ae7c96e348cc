import express from "express";
import { Hono } from "hono";
import {
  type Accepted,
  BatchError,
  Pylota,
  PylotaError,
  VerificationError,
  verify,
  type WebhookEvent,
} from "pylota";
import { Outbox, type OutboxStorage } from "pylota/durable-object";
import { webhook as forExpress } from "pylota/express";
import { webhook } from "pylota/fetch";

type OrderPaid = WebhookEvent<{ order_id: string; amount: number }, "order.paid">;

const hooks = new Pylota(process.env.PYLOTA_KEY, { url: process.env.PYLOTA_URL, timeoutMs: 5_000 });
const secret = process.env.PYLOTA_SECRET;

export async function send(): Promise<string | null> {
  const accepted: Accepted = await hooks.send("customer_42", "order.paid", { amount: 42.5 }, {
    owner: "order-1",
    channels: ["eu"],
  });
  const { slug } = await hooks.tenants.put("customer_42", { name: "Acme" });
  const webhook = await hooks.webhooks.create(slug, { url: "https://acme.example/hook", events: ["*"] });
  const secret: string = webhook.secret;
  const { data, next_cursor } = await hooks.webhooks.list("customer_42", { limit: 10 });
  for await (const { enabled, url } of hooks.webhooks.list("customer_42")) {
    if (enabled) console.log(url, secret);
  }
  // @ts-expect-error: a URL is a string
  await hooks.webhooks.create("customer_42", { url: 1, events: ["*"] });
  const key = { access_key_id: "id", secret_access_key: "secret" };
  await hooks.webhooks.create("customer_42", {
    events: ["*"],
    destination: { kind: "sqs", queue_url: "url", ...key },
  });
  // @ts-expect-error: a queue needs its URL
  await hooks.webhooks.create("customer_42", { events: ["*"], destination: { kind: "sqs", ...key } });
  // @ts-expect-error: a tenant has no such field
  await hooks.tenants.put("customer_42", { nmae: "Acme" });
  for (const answer of await hooks.sendBatch([{ type: "order.paid", data: null }])) {
    console.log(answer.event.id, accepted.duplicate, data.length);
  }
  await hooks.sendBatch([]).catch((error: unknown) => {
    if (error instanceof BatchError) {
      return error.results.map((one) => "error" in one ? one.error.fix : one.event.id);
    }
  });
  return next_cursor;
}

export async function receive(request: Request): Promise<number> {
  try {
    const { data } = await verify<OrderPaid>(secret, request.headers, await request.text());
    return data.amount;
  } catch (error) {
    if (error instanceof VerificationError) console.log(error.code);
    if (error instanceof PylotaError) console.log(error.fix, error.requestId);
    // @ts-expect-error: a parsed body has lost what was signed
    await verify(secret, request.headers, { id: "evt_1" });
    return 0;
  }
}

export function emit(storage: OutboxStorage, binding: { fetch: typeof fetch }): Promise<void> {
  const options = { url: process.env.PYLOTA_URL, fetch: binding };
  const outbox = new Outbox<{ "order.paid": { amount: number } }>(storage, process.env.PYLOTA_KEY, options);
  const id: string = outbox.emit("customer_42", "order.paid", { amount: 42.5 }, { owner: "order-1" });
  // @ts-expect-error: the amount is a number
  outbox.emit("customer_42", "order.paid", { amount: "1" });
  // @ts-expect-error: a correction cannot change the owner
  outbox.retry(id, { owner: "order-2" });
  return outbox.alarm(({ retryCount }) => console.log(retryCount, outbox.parked().data[0]?.error.fix));
}

const total = (event: OrderPaid): number => event.data.amount;
export const POST: (request: Request) => Promise<Response> = webhook(secret, total);
new Hono().post("/hook", webhook(secret, total));
express().post("/hook", forExpress(secret, total));
