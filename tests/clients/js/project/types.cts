import { Pylota, PylotaError, verify, type WebhookEvent } from "pylota";
import type { Outbox } from "pylota/durable-object";
import { webhook as forExpress } from "pylota/express";
import { webhook } from "pylota/fetch";
import { RecordingPylota, sign, startService } from "pylota/testing";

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

export async function kit(): Promise<number[]> {
  type Events = { paid: { amount: number }; sent: { to: string } };
  const recorder = new RecordingPylota<Events>(), hooks: Pylota<Events> = recorder;
  const untyped: Pylota<Events> = new RecordingPylota();
  await using service = await startService<Events>();
  // @ts-expect-error: the data is another type's
  await recorder.send("a", "paid", { to: "b" });
  // @ts-expect-error: there is no such type
  await service.waitFor("payed");
  // @ts-expect-error: the data is another type's
  await sign<Events>("whsec_x", { type: "paid", data: { to: "b" } });
  await untyped.send("a", "sent", { to: (await sign("whsec_x", { type: "any", data: { a: 1 } })).body });
  return [
    (await service.waitFor("paid")).data.amount,
    (await hooks.events.get<WebhookEvent<Events["paid"]>>("evt_1")).data.amount,
    ...recorder.sent.map((event) => event.type === "paid" ? event.data.amount : 0),
  ];
}
