/**
 * The memory budget of an instance: deliveries that are queued or in flight, and their payloads. Tenants share it
 * fairly (F1). Work that does not fit stays due in the store (backpressure), so memory is bounded however large
 * the backlog is.
 */
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import { Shares } from "../../../lib/runtime/fair/shares.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { MAX_COMMIT_BYTES } from "../../../lib/store/kv.ts";
import type { FanoutJob, Job } from "../../../lib/store/rows/jobs.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import type { Delivery } from "../model/delivery.ts";
import { shareKeyOfEndpoint, shareKeyOfEvent } from "../model/share_key.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";

/** Deliveries that a tenant alone keeps in memory for each one that may be under way. */
const IN_MEMORY_FACTOR = 4;
/** Payload bytes that a tenant alone keeps in memory, roughly. */
const IN_MEMORY_BYTES = 32 * 1024 * 1024;
/** A job that was taken on may have more deliveries than it was promised room for: so often its tenant's room counts for them. */
const OVERSHOOT = 4;
/** Until it is opened a Fanout job counts as this many deliveries or as its tenant's events suggest, and as the payload one commit can write. */
const FANOUT_ROOM = 64;
const FANOUT_BYTES = MAX_COMMIT_BYTES;
/** The payload an item of a Deliver job counts as until it is read, unless it is known to be smaller. */
const ITEM_BYTES = MAX_ENVELOPE_BYTES / 2;
/** Tenants whose fan-out is remembered. */
const MAX_WIDTHS = 10_000;

export class MemoryBudget {
  #deliveries: Shares;
  #bytes: Shares;
  /** Deliveries per event, smoothed, of tenants that have had more than one. */
  #widths: Lru<string, { average: number }>;

  /** @param freed told when room was given back. */
  constructor(
    maxInFlight: number,
    readonly freed: () => void,
    memory: MemoryDeps = {},
    maxAttempts: number = 0,
  ) {
    this.#bytes = new Shares(fitted(IN_MEMORY_BYTES, memory));
    this.#widths = makeLru(fitted(MAX_WIDTHS, memory));
    const alone = IN_MEMORY_FACTOR * maxInFlight;
    this.#deliveries = new Shares(alone, 2 * alone + Math.max(0, maxAttempts - 2 * maxInFlight));
  }

  /** Deliveries in memory: waiting, under way and promised. */
  get size(): number {
    return this.#deliveries.used;
  }

  /** Payload bytes of them, each delivery's counted on its own. */
  get bytes(): number {
    return this.#bytes.used;
  }

  /** Nobody's work may be taken on. */
  get full(): boolean {
    return this.#deliveries.free <= 0 || this.#bytes.free <= 0;
  }

  /** Whether more of this tenant's work may be taken on. */
  has(whose: string): boolean {
    return this.#deliveries.has(whose) && this.#bytes.has(whose);
  }

  /** The same for a delivery of a job that was taken on already. */
  fits(whose: string): boolean {
    return this.#deliveries.has(whose, OVERSHOOT) && this.#bytes.has(whose, OVERSHOOT);
  }

  /** Whether it is worth a look at what a tenant that had no room has in the store. */
  halfEmpty(whose: string): boolean {
    return [this.#deliveries, this.#bytes].every((shares) => 2 * shares.held(whose) < shares.freeFor(whose));
  }

  /** Whether the other tenants use more than half of the budget. */
  isScarce(whose: string | null): boolean {
    return isHalfUsed(this.#deliveries, whose) || isHalfUsed(this.#bytes, whose);
  }

  /** The part of the budget for payloads that a delivery takes, from 0 to 1. */
  partOf({ event }: Delivery): number {
    return payloadBytes(event) / this.#bytes.total;
  }

  enter({ target, event }: Delivery): void {
    this.#change(shareKeyOfEndpoint(target.row), 1, payloadBytes(event));
  }

  leave({ target, event }: Delivery): void {
    this.#change(shareKeyOfEndpoint(target.row), -1, -payloadBytes(event));
  }

  /** Promises room to events of a commit. @returns what gives it back. */
  promiseEvents(events: readonly StoredEvent[]): () => void {
    for (const event of events) this.#change(shareKeyOfEvent(event), 1, payloadBytes(event));
    return () => {
      for (const event of events) this.#change(shareKeyOfEvent(event), -1, -payloadBytes(event));
    };
  }

  /** Promises room to a job until its deliveries are made. @returns what gives it back. */
  promise(whose: string, job: Job): () => void {
    const [count, bytes] = job.kind === "deliver"
      ? [
        job.items.length,
        job.items.reduce((sum, { bytes = Infinity }) => sum + Math.min(bytes, ITEM_BYTES), 0),
      ]
      : [job.deliveries ?? this.#expected(whose, job), FANOUT_BYTES];
    this.#change(whose, count, bytes);
    return () => this.#change(whose, -count, -bytes);
  }

  /** Promises room to a payload that is larger than `promise` assumes. @returns what gives it back, or null without room */
  promiseLarge(whose: string, bytes: number): (() => void) | null {
    if (!this.#bytes.has(whose, OVERSHOOT)) return null;
    this.#bytes.take(whose, bytes);
    return () => this.#bytes.take(whose, -bytes);
  }

  /** An event was fanned out to so many deliveries. */
  fannedOut(event: StoredEvent, deliveries: number): void {
    const whose = shareKeyOfEvent(event), width = this.#widths.get(whose);
    if (width !== undefined) width.average += (deliveries - width.average) / 8;
    else if (deliveries > 1) this.#widths.set(whose, { average: deliveries });
  }

  /**
   * With too low a guess the pump opens more jobs than fit, and their deliveries return to the store, where each costs
   * several times as much. A guess leaves half of the free room to others (F1).
   */
  #expected(whose: string, { events }: FanoutJob): number {
    const likely = events.length * (this.#widths.get(whose)?.average ?? 1);
    return Math.max(
      Math.min(events.length, FANOUT_ROOM),
      Math.floor(Math.min(likely, this.#deliveries.freeFor(whose) / 2)),
    );
  }

  #change(whose: string, count: number, bytes: number): void {
    this.#deliveries.take(whose, count);
    this.#bytes.take(whose, bytes);
    if (count < 0) this.freed();
  }
}

const isHalfUsed = (shares: Shares, except: string | null): boolean =>
  shares.used > shares.total / 2 &&
  shares.used - (except === null ? 0 : shares.held(except)) > shares.total / 2;
