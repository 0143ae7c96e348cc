/** Outboxes for the console to show: one that goes on, one with refused events, and one whose database is away. */
import type { OutboxState } from "../../../actors/outbox/relay/outboxes.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Services } from "../../../routes/server/services.ts";

export const SHOP = "db.example.com:5432/shop", BILLING = "db-2.example.com:5432/billing";

export async function seedOutboxes({ outboxes, now }: Pick<Services, "outboxes" | "now">): Promise<void> {
  const none = { waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, fault: null };
  const refused = (i: number, type: string, message: string): OutboxState["refused"]["events"][0] => ({
    id: `5f0c1a52-7c1f-4b0e-9d2e-0c6f4f6f9b1${i}`,
    tenant: "customer_42",
    owner: `order-100${i}`,
    type,
    since: now() - 12 * MINUTE_MS + i * SECOND_MS,
    code: "invalid_request",
    message,
    fix: "Register the type with PUT /v1/event-types/{name}, or correct its name.",
  });
  const message =
    'Cannot accept the request: type: unknown event type "order.refunded"; the nearest is "order.paid".';
  const wrong = "Cannot accept the request: data.amount: must be of type number.";
  const events = [
    ...[1, 2, 3].map((i) => refused(i, "order.refunded", message)),
    { ...refused(4, "order.paid", wrong), fix: "Correct the event in the outbox, or drop it." },
  ];
  await outboxes.tell({ ...none, name: "10.0.0.7:5432/crm" });
  await outboxes.tell({
    ...none,
    name: SHOP,
    waiting: 2,
    oldest_at: now() - 3 * SECOND_MS,
    refused: { count: 4, events },
  });
  await outboxes.tell({
    ...none,
    name: BILLING,
    waiting: 1_204,
    oldest_at: now() - 14 * MINUTE_MS,
    fault: "connection_refused",
  });
}
