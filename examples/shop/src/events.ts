// Made by `pylota-webhooks types generate`. Change the schemas, not this file.

/** An order was placed. */
export type OrderCreated = {
  order_id: number;
  item: string;
};

/** An order was paid. */
export type OrderPaid = {
  order_id: number;
  total: {
    cents: number;
    currency: string;
  };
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
    owner: string | null;
    sequence: number | null;
    /** Present in a test event, whose data is an example. */
    test?: true;
    data: EventData[Type];
  };
}[T];

export type OrderPaidV2026_04 = {
  order_id: number;
  cents: number;
};

/** Each type's older forms, for `Pylota<EventData, EventVersions>`. */
export type EventVersions = {
  "order.paid": {
    "2026-04"?: OrderPaidV2026_04;
  };
};
