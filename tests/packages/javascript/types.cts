import { Pylota, PylotaError, verify, type WebhookEvent } from "pylota";
import type { Outbox } from "pylota/durable-object";
import { webhook as forExpress } from "pylota/express";
import { webhook } from "pylota/fetch";

export const pending = (outbox: Outbox): number => outbox.status().pending;

export async function use(request: Request, error: unknown): Promise<unknown> {
  const hooks = new Pylota<{ "order.paid": { amount: number } }>("pmk_test_x", {
    url: "https://example.com",
  });
  // @ts-expect-error: the amount is a number
  await hooks.send("customer_42", "order.paid", { amount: "1" });
  // @ts-expect-error: a handler is needed
  forExpress("whpk_x");
  const event: WebhookEvent = await verify("whpk_x", request.headers, request.text());
  return error instanceof PylotaError ? error.fix : webhook("whpk_x", () => event.id)(request);
}
