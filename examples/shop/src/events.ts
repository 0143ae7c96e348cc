// Made by `pylota-webhooks types generate`. Change the schemas, not this file.

/** An order was placed. */
export type OrderCreated = {
  order_id: number;
  item: string;
};

/** An order was paid. */
export type OrderPaid = {
  order_id: number;
  cents: number;
};

/** What each event type carries. */
export type EventData = {
  "order.created": OrderCreated;
  "order.paid": OrderPaid;
};

export type EventType = keyof EventData;

/** The body of a webhook. Its `type` tells what `data` is. */
export type WebhookEvent<T extends EventType = EventType> = {
  [Type in T]: {
    id: string;
    type: Type;
    api_version: string;
    occurred_at: string;
    tenant_id: string;
    identity_id: string | null;
    sequence: number | null;
    data: EventData[Type];
  };
}[T];
