/**
 * The applications that append events, and what they were told: accepted, refused or nothing. After nothing
 * the append may or may not have been written. Each event carries a number, so the end of a run can tell
 * which append it came from.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { GivenId, IdentityId } from "../../../lib/ids.ts";
import { isNobody, ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { Appended, NewEvent } from "../../../actors/outbox/owner.ts";
import type { EventRecord } from "../history.ts";
import type { Isolate } from "../isolate.ts";
import { channelsOf } from "../match.ts";
import { CANARY } from "../model.ts";
import type { World } from "../world.ts";
import type { Key } from "../../../lib/store/key.ts";

/** The type of the events that come over HTTP or from the outbox. */
export const INGESTED_TYPE = "order.paid";

/** Whose such an event is. A tenant is named by its id, or by the application's own. */
export interface Destination {
  tenant: string;
  owner?: string;
}

export function contentOf(n: number, padding = 0): { data: object; channels?: string[] } {
  const channels = channelsOf(n);
  return {
    data: { n, text: `${CANARY}-${n}`, padding: "x".repeat(padding) },
    ...channels.length > 0 && { channels },
  };
}

export interface Append {
  /** Null: it goes through ingestion, and changes no state of its owner. */
  owner: OwnerRef | null;
  /** The number in each event's payload. */
  numbers: number[];
  state: "pending" | "acknowledged" | "refused" | "unknown";
  /** The events that it was acknowledged with. */
  appended: EventRecord[];
  /** Its idempotency key expires after so long, and a repeat is then a new event. */
  repeatsAfterMs?: number;
}

export interface Wanted {
  type: string;
  identity: IdentityId | null;
  event_id?: GivenId;
  /** Characters of padding. With over 60,000 the envelope is stored in chunks. */
  padding?: number;
}

export class Producers {
  readonly appends: Append[] = [];
  #answers = new Map<Append, Promise<void>>();
  /** Ids given so far, with the owners that gave them. */
  #given = new Map<string, Set<string>>();

  constructor(readonly world: World) {}

  /** The wanted id, or one like it that the owner has not given yet. */
  newIdOf(owner: OwnerRef, wanted: string): GivenId {
    const owners = this.#given.get(wanted) ?? new Set();
    const name = `${owner.kind} ${owner.tenant} ${owner.id}`;
    if (owners.has(name)) return this.newIdOf(owner, `${wanted}'`);
    if (owners.size > 0) this.world.tally.count("id_given_by_two_owners");
    this.#given.set(wanted, owners.add(name));
    return wanted as GivenId;
  }

  /** One command: all its events and the owner's own count of them are written, or nothing. Nobody has no count. */
  append(isolate: Isolate, owner: OwnerRef, wanted: readonly Wanted[]): Append {
    const numbered = wanted.map((event) => ({ ...event, n: this.#nextNumber() }));
    const append: Append = {
      owner,
      numbers: numbered.map(({ n }) => n),
      state: "pending",
      appended: [],
    };
    this.appends.push(append);
    this.#answers.set(append, this.send(isolate, append, numbered));
    return append;
  }

  /** Numbers an event that the caller sends through ingestion. */
  expect(): Append {
    const append: Append = { owner: null, numbers: [this.#nextNumber()], state: "pending", appended: [] };
    this.appends.push(append);
    return append;
  }

  #nextNumber(): number {
    return this.world.model.sentAt.push(this.world.clock.mono) - 1;
  }

  /** Only a request from before a failover may be told of an event that was lost in it. @param sentAt monotonic ms */
  acknowledged(append: Append, told: readonly { id: string; sequence: number }[], sentAt: number): void {
    const { model, tally } = this.world, [earlier] = append.appended, events: EventRecord[] = [];
    tally.count("acknowledged", told.length);
    for (const [i, { id, sequence }] of told.entries()) {
      const event = model.eventsById.get(id);
      if (event === undefined || event.n !== append.numbers[i] || (event.lostAt ?? Infinity) < sentAt) {
        return model.violated("O1", `${id} was acknowledged and is not there`);
      }
      if ((event.seq ?? 0) !== sequence) model.violated("O2", `${id} was acknowledged as ${sequence}`);
      events.push(event);
    }
    append.state = "acknowledged";
    if (earlier === undefined || earlier.lostAt !== undefined) append.appended = events;
  }

  /** Resolves when the first sending is answered. If the isolate died, it never does. */
  answer(append: Append): Promise<void> {
    return this.#answers.get(append)!;
  }

  /** Sends an append, or sends it again after no answer came. */
  send(isolate: Isolate, append: Append, wanted: readonly (Wanted & { n: number })[]): Promise<void> {
    const { world } = this, owner = append.owner!, sentAt = world.clock.mono;
    const events = wanted.map(({ type, identity, event_id, padding, n }): NewEvent => ({
      type,
      identity,
      ...contentOf(n, padding),
      ...(event_id === undefined ? {} : { event_id }),
    }));
    return isolate.system.owners.run(owner, async (tx) => {
      const appended: Appended[] = [];
      for (const event of events) appended.push(await tx.append(event));
      const fresh = appended.filter(({ duplicate }) => !duplicate).length;
      if (fresh === 0 || isNobody(owner)) return appended;
      const count: Key<number> = ownerKeys.ownerState(owner, "count");
      tx.set(count, (await tx.get(count) ?? 0) + fresh);
      return appended;
    }).then(
      (appended) => {
        this.acknowledged(append, appended, sentAt);
        if (appended.some(({ duplicate }) => duplicate)) world.tally.count("duplicate_append");
      },
      (error) => {
        if (append.state === "acknowledged") return;
        // After a refusal it is certain that nothing was written. After any other error it is not.
        append.state = error instanceof ApiError && append.state === "pending" ? "refused" : "unknown";
        world.tally.count(`append_${append.state}`);
      },
    );
  }
}
