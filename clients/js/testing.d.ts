/// <reference lib="esnext.disposable" />
import { type Database, type EventExtras, type Id, Pylota, type WebhookEvent } from "./index.js";

type AnyEvents = Record<string, unknown>;

/** An event as the service would read it: after JSON, and with ids as text. It has only the fields that were sent. */
export type RecordedEvent<Events = AnyEvents, Versions = unknown> = {
  [Type in keyof Events & string]: {
    tenant?: string;
    type: Type;
    data: Events[Type];
    owner?: string;
    event_id?: string;
    channels?: string[];
    priority?: "low" | "normal";
    headers?: Record<string, string>;
    versions?: NonNullable<EventExtras<Versions, Type>["versions"]>;
  };
}[keyof Events & string];

/**
 * A client that records events and needs no service. It checks no schema. `portal` and every other call that sends no
 * event throw a `PylotaError` with the code `needs_service`.
 */
export class RecordingPylota<Events = AnyEvents, Versions = unknown> extends Pylota<Events, Versions> {
  constructor();
  /** The accepted events, oldest first. A repeated `event_id` or idempotency key adds none. */
  readonly sent: RecordedEvent<Events, Versions>[];
  /** Forgets the events, their ids and their sequence numbers. */
  clear(): void;
}

/** The PostgreSQL outbox of a test database. `events` and `clear` throw if a relay serves that database. */
export class Outbox<Events = AnyEvents, Versions = unknown> {
  /** With `types`, each call of `events` starts a throwaway service, which checks the events as production would. */
  constructor(db: Database, options?: Pick<ServiceOptions, "types" | "command">);
  /** Installs the outbox, unless the database has this version or a newer one. Parallel workers may all call it. */
  install(): Promise<void>;
  /**
   * The waiting events in the order of their emission, with those of the open transaction of `db`.
   * @throws BatchError if a service with the option `types` rejects one
   */
  events(): Promise<RecordedEvent<Events, Versions>[]>;
  clear(): Promise<void>;
}

/** A verified webhook's body. `tenant` is added: your own id of the customer. */
export type ReceivedEvent<Events = AnyEvents, Type extends keyof Events & string = keyof Events & string> = {
  [One in Type]: WebhookEvent<Events[One], One> & { tenant: string | null };
}[Type];

export interface ServiceOptions {
  /**
   * A file of event types or a configuration file, or its content. Other types and invalid data are then refused, as in
   * production. A configuration is applied without its endpoints. Default: every type is accepted.
   */
  types?: string | URL | object | undefined;
  /** Settings of the service, such as `PM_OUTBOX`. It inherits no `PM_*` variable. */
  env?: Readonly<Record<string, string | undefined>> | undefined;
  /** A program, or a program and its first arguments. Default: `pylota-webhooks` in `node_modules/.bin` or on the PATH. */
  command?: string | readonly string[] | undefined;
  /** How long the start may take. Default: 60 s. */
  timeoutMs?: number | undefined;
}

export interface WaitOptions<Event> {
  /** Your id of a customer, or `ten_…`. Default: any tenant. */
  tenant?: Id | undefined;
  where?: ((event: Event) => boolean) | undefined;
  /** Default: 3 s, so that its error comes before the 5 s timeout of Vitest and Jest. */
  timeoutMs?: number | undefined;
}

export interface RunningService<Events = AnyEvents, Versions = unknown> extends AsyncDisposable {
  readonly url: string;
  /** An admin's API key. */
  readonly key: string;
  /** A real client with this URL and key. */
  readonly hooks: Pylota<Events, Versions>;
  /** Every tenant's webhooks, in the order of their arrival. */
  readonly received: ReceivedEvent<Events>[];
  /**
   * Returns the oldest matching webhook that no earlier call has returned. It may have arrived before this call.
   * @throws Error at the deadline, which lists what did arrive and what the service rejected
   */
  waitFor<Type extends keyof Events & string>(
    type: Type,
    options?: WaitOptions<ReceivedEvent<Events, Type>>,
  ): Promise<ReceivedEvent<Events, Type>>;
  /** Forgets the webhooks of all events accepted so far, even those in flight. The service keeps its data. */
  clear(): void;
  /** Ends the service. It also ends with this process. */
  stop(): Promise<void>;
}

/** Starts the real service on a free port of 127.0.0.1, with its store in memory and a receiver for all tenants. */
export function startService<Events = AnyEvents, Versions = unknown>(
  options?: ServiceOptions,
): Promise<RunningService<Events, Versions>>;

/** It can be the second argument of `fetch` and `new Request`. */
export interface SignedRequest {
  method: "POST";
  headers: Record<string, string>;
  body: string;
}

/**
 * Builds the request that the service would send, for a receiver's tests.
 * @param secret the signing secret that the receiver verifies with (`whsec_…`)
 * @param event `type`, `data` and any other field of the envelope, such as `test: true`. A string is the exact body.
 * @param options `id` is the `webhook-id`. `timestamp` is a date or Unix seconds, and now by default.
 */
export function sign<Events = AnyEvents>(
  secret: string | undefined,
  event:
    | string
    | Partial<WebhookEvent>
      & { [Type in keyof Events & string]: { type: Type; data: Events[Type] } }[keyof Events & string],
  options?: { id?: string | undefined; timestamp?: Date | number | undefined },
): Promise<SignedRequest>;
