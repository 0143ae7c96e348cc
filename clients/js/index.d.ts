import type { Event, PortalLink, Routes } from "./routes.js";
import { type CallOptions, type Id, type Options, PylotaError } from "./service.js";

export * from "./routes.js";
export * from "./service.js";
export * from "./verify.js";

/**
 * `JSON.stringify` for the data of `pylota.emit` in PostgreSQL. It writes a `Set` as an array and a `Map` as an object,
 * and throws a `TypeError` for any other value whose content JSON would lose.
 */
export function stringify(data: unknown): string;

/** `Versions` names each type's older forms, as `EventVersions` of `pylota-webhooks types generate` does. */
export interface EventExtras<Versions = unknown, Type extends string = string> {
  /** Up to 20 headers for each webhook of this event, such as `{ "X-Shop": "7" }`. They are not signed. */
  headers?: Readonly<Record<string, string>> | null;
  /** Older forms of `data`, by payload version. Each is serialized as `data` is. */
  versions?: (Versions & Record<string, Readonly<Record<string, unknown>>>)[Type] | null;
}

/**
 * An event to send. `Events` names the data of each type, as `pylota-webhooks types generate` writes it:
 * `{ "order.paid": { amount: number } }`.
 */
export type NewEvent<Events = Record<string, unknown>, OwnId extends Id = string, Versions = unknown> = {
  [Type in keyof Events & string]: {
    /** Your id of a customer, or `ten_…`. Undefined or null: the tenant of the key. */
    tenant?: OwnId | null;
    /** Such as `order.paid`. */
    type: Type;
    /** Any JSON value, not its JSON text. A `Set` is sent as an array, and a `Map` as an object. */
    data: Events[Type];
    /** What the event is about, such as an order. Its events are numbered, and arrive in order. */
    owner?: OwnId;
    /** Your id of the event. The same event is accepted once. */
    event_id?: OwnId;
    /** Up to 10 names, such as `project_7`. An endpoint with channels needs one of them to get the event. */
    channels?: readonly OwnId[] | null;
    headers?: EventExtras["headers"];
    versions?: EventExtras<Versions, Type>["versions"];
    /** `low` lets other events go first, as for an import. Default: `normal`. */
    priority?: "low" | "normal" | null;
  };
}[keyof Events & string];

/** A client or transaction of pg, postgres.js, Drizzle, Knex, Prisma 7 or Prisma 8, or a function that returns the rows. */
export type Database =
  | { query(sql: string, params: string[]): PromiseLike<unknown> }
  | { unsafe(sql: string, params: never): unknown }
  | { execute(query: never): unknown; select: unknown }
  | { raw(sql: string): unknown; queryBuilder(): unknown }
  | { $queryRawUnsafe(sql: string): unknown }
  | { raw: { sql: unknown }; query: unknown }
  | ((sql: string, params: string[]) => PromiseLike<readonly unknown[] | { rows: readonly unknown[] }>);

/** Writes an event to the PostgreSQL outbox, and returns its UUID. It throws if `tx` is not in a transaction. */
export function emit<Events = Record<string, unknown>, Versions = unknown>(
  tx: Database,
  event: NewEvent<Events, Id, Versions> & { tenant: Id },
): Promise<string>;

export interface Accepted {
  tenant_id: string;
  event: { id: string; event_id: string | null; type: string; sequence: number | null };
  /** It was accepted before, with the same `event_id`. */
  duplicate: boolean;
  /** Such as a payload version whose form is missing. Each is also logged once. Absent: none. */
  warnings?: { path: string; message: string }[];
}

export interface Refused {
  error: {
    code: string;
    message: string;
    fix: string;
    retryable: boolean;
    details: Readonly<Record<string, unknown>>;
  };
}

/**
 * A batch had rejected events. Its `code` is `events_rejected`. It is `retryable` only if every event is, because
 * sending the whole batch again would repeat the accepted ones.
 */
export class BatchError extends PylotaError {
  /** One for each event, in order. That of a rejected event has an `error`. */
  readonly results: (Accepted | Refused)[];
}

export interface Pylota<Events = Record<string, unknown>, Versions = unknown> extends Routes {
  readonly events: {
    /** Read an event's envelope. `get<WebhookEvent>(id)` gives it your generated types, as in `verify`. */
    get<Envelope = Event>(eventId: Id): Promise<Envelope>;
  } & Routes["events"];
}

/**
 * A Pylota service. Each route of its API is a method: `hooks.webhooks.list("customer_42")`. With `Pylota<EventData>`
 * an event with wrong data does not compile. `Pylota<EventData, EventVersions>` also checks its older forms.
 */
export class Pylota<Events = Record<string, unknown>, Versions = unknown> {
  /** @param key `pmk_…`. A missing key or url fails each call, not the constructor, so a build needs neither. */
  constructor(key: string | undefined, options: Options);

  /**
   * Sends an event to a tenant's endpoints.
   * @throws PylotaError
   */
  send<Type extends keyof Events & string>(
    tenant: Id | null | undefined,
    type: Type,
    data: Events[Type],
    options?:
      & Pick<NewEvent<Record<string, unknown>, Id>, "owner" | "event_id" | "channels" | "priority">
      & EventExtras<Versions, Type>
      & CallOptions,
  ): Promise<Accepted>;

  /**
   * Sends any number of events, a thousand in a request, and returns their results in order. What a tenant sends too
   * fast goes again when it is time.
   * @throws BatchError with all results, if an event was rejected. The other events are still sent.
   * @throws PylotaError if the first request fails as a whole
   */
  sendBatch(events: readonly NewEvent<Events, Id, Versions>[]): Promise<Accepted[]>;

  /** Makes a link that signs a customer in to his own page, where he adds endpoints and sees what they received. */
  portal(
    tenant: Id,
    options?: {
      mode?: "manage" | "operate" | "read";
      /** How long the link can be opened. Default: 60. */
      expires_in_minutes?: number;
      /** Your user who opens the link, for the audit log. A string is an id or an e-mail address. */
      actor?: string | { id?: string | number | null; name?: string | null; email?: string | null } | null;
    },
  ): Promise<PortalLink>;
}
