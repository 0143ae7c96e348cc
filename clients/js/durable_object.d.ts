import type { EventExtras, NewEvent } from "./index.js";
import type { Options, Page } from "./service.js";

/** What the outbox uses of `ctx.storage`. */
export interface OutboxStorage {
  readonly sql: {
    exec(query: string, ...bindings: (string | number | null)[]): { toArray(): Record<string, unknown>[] };
  };
  transactionSync<T>(work: () => T): T;
  getAlarm(): Promise<number | null>;
  setAlarm(time: number): Promise<void>;
  deleteAlarm(): Promise<void>;
  deleteAll(): Promise<void>;
  sync(): Promise<void>;
}

export interface OutboxOptions extends Pick<Options, "url" | "fetch"> {
  /** How long one request may take. Default: 15 s. */
  timeoutMs?: number;
}

/** The application's own alarm handler. `retryCount`: how many runs of this alarm have failed. */
export type AlarmHandler = (info: { retryCount: number; isRetry: boolean }) => unknown;

export interface OutboxError {
  /** For programs: `unreachable`, `unauthenticated`, `invalid_request`. */
  code: string;
  message: string;
  /** The way out. */
  fix: string;
}

/** Times are milliseconds since 1970. */
export interface OutboxStatus {
  /** Events that the service has not accepted yet, parked ones included. */
  pending: number;
  parked: number;
  /** When the oldest pending event was emitted. */
  oldest_at: number | null;
  next_attempt_at: number | null;
  /** Why events wait that are not parked: the last failed request, or a refusal such as a rate limit. */
  error: (OutboxError & { since: number }) | null;
}

/** Times are milliseconds since 1970. */
export interface ParkedEvent {
  /** As `emit` returned it. */
  id: string;
  event: NewEvent;
  /** Why the service refuses it. */
  error: OutboxError;
  /** How many later events of its owner have been held behind it. */
  held: number;
  created_at: number;
  /** When it was first refused. */
  refused_at: number;
  retry_at: number;
}

/**
 * A transactional outbox in a SQLite-backed Durable Object. It takes over the object's alarm: call `alarm` from the
 * object's `alarm()`, and use the alarm methods here instead of those of `ctx.storage`. Every synchronous method is
 * part of the transaction that it is called in.
 */
export class Outbox<Events = Record<string, unknown>, Versions = unknown> {
  /**
   * Create one in the object's constructor, or as a field.
   * @param key `pmk_…`. It is never stored or logged.
   */
  constructor(storage: OutboxStorage, key: string | undefined, options: OutboxOptions);

  /**
   * Writes an event in the current transaction. It is sent if and only if that commits.
   * @returns its id in the outbox, a UUID. That is also its `event_id`, unless you give one.
   * @throws TypeError for an invalid event, such as one over 512 KiB or 61 levels. Only the service checks the schema.
   * Inside `transactionSync` the error rolls the transaction back. Elsewhere it undoes nothing, so call `emit` first.
   */
  emit<Type extends keyof Events & string>(
    tenant: string | null | undefined,
    type: Type,
    data: Events[Type],
    options?: Pick<NewEvent, "owner" | "event_id" | "channels" | "priority"> & EventExtras<Versions, Type>,
  ): string;

  /**
   * Sends the events that are due, runs `handler` if the application's alarm is due, and sets the next alarm. A handler
   * that throws is logged, and runs again later. It rejects only if the object's storage cannot keep the alarm.
   * Setting or deleting the application's alarm ends the handler's retries.
   */
  alarm(handler?: AlarmHandler): Promise<void>;

  /** The application's alarm. During its handler it is null, unless it was set again. */
  getAlarm(): number | null;

  /** Sets the application's alarm. @param time a `Date`, or milliseconds since 1970 */
  setAlarm(time: number | Date): void;

  deleteAlarm(): void;

  /** Reads every pending event's row. */
  status(): OutboxStatus;

  /** The refused events, oldest first. `limit` is 1 to 1,000, by default 100. A page ends early at 4 MB. */
  parked(query?: { limit?: number; cursor?: string | null }): Page<ParkedEvent>;

  /**
   * Sends a parked event again now, corrected if you like. It keeps its place in its owner's order, unless it was
   * parked for `event_id_conflict`.
   * @returns false if no parked event has this id
   * @throws TypeError for an invalid correction
   */
  retry(
    id: string,
    correction?: Partial<
      Pick<NewEvent<Events>, "type" | "data" | "event_id" | "channels" | "headers" | "versions" | "priority">
    >,
  ): boolean;

  /** Sends all pending events now: the parked ones, and those that wait after a failure. */
  retryAll(): void;

  /**
   * Deletes a pending event, so that the later ones of its owner go out. One that is in a request already may still
   * arrive.
   * @returns false if no pending event has this id
   */
  discard(id: string): boolean;

  /**
   * `ctx.storage.deleteAll()`, with the alarm. The outbox stays usable.
   * @throws Error while events are pending, which would be lost. Nothing is deleted then.
   */
  deleteAll(): Promise<void>;
}
