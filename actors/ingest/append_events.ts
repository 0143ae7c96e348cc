/**
 * Appends validated events of any tenants and owners. Each is accepted or refused by itself, and those of one owner
 * stay in order. Up to a hundred of them form one command, and commands share commits.
 */
import { ApiError } from "../../lib/errors.ts";
import type { EventId, GivenId, TenantId } from "../../lib/ids.ts";
import { JsonText } from "../../lib/json.ts";
import { MAX_BATCH_EVENTS } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { isNobody, nobody, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { type CustomEvent, customOwner } from "../outbox/custom_owner.ts";
import type { EventTypes } from "../outbox/event_types.ts";
import type { Owners, Tx } from "../outbox/owner.ts";

export interface SentEvent extends CustomEvent {
  tenant: TenantId;
  /** The key of a custom owner. Absent: the event has none, and so no order. */
  owner?: string | undefined;
}

/** An event that is in the store. */
export interface AcceptedEvent {
  tenant: TenantId;
  id: EventId;
  event_id: GivenId | null;
  type: string;
  sequence: number | null;
  /** Its `event_id` was seen before. The other fields are those of the first event. */
  duplicate: boolean;
}

export interface AppendDeps {
  owners: Pick<Owners, "expect" | "maxReads">;
  /** `Owners.run`. `indexes`: of the command's events in the request. */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T>, indexes: number[]): Promise<T>;
  types: EventTypes;
  budget: Budget;
  /** Absent: an event that is refused holds up no other. */
  blocked?: BlockedOwners | undefined;
}

/** Head-of-line blocking: once an event is refused, its owner's later events in the request are held back. */
export class BlockedOwners {
  /** By owner: the index of the first event that was refused. */
  readonly #refused = new Map<string, number>();

  /** @param owners whose each event is, by its index. Undefined: it has none, and waits for nobody. */
  constructor(readonly owners: readonly (string | undefined)[]) {}

  refuse(index: number): void {
    const owner = this.owners[index];
    if (owner !== undefined) this.#refused.set(owner, Math.min(index, this.#refused.get(owner) ?? index));
  }

  holds(index: number): boolean {
    const owner = this.owners[index];
    return owner !== undefined && (this.#refused.get(owner) ?? index) < index;
  }
}

const heldBack = () =>
  new ApiError(
    "held_back",
    "Cannot take the event yet: an earlier one of its owner was refused.",
    "Send both again, once the earlier one can be taken.",
  );

/** Events of an owner that are one command. */
interface Group {
  owner: OwnerRef;
  indexes: number[];
  events: CustomEvent[];
  chars: number;
}

/** A longer event is a command of its own: if it is too large, it is refused alone. */
const MAX_GROUP_CHARS = 100_000;
/** Commands under way. Each may read its owner's counter, and a file does one read after the other (F1). */
const AT_ONCE = 100;

/**
 * @param sent by their indexes in the request
 * @returns what became of each, by its index
 * @throws what the store throws. Some events may have been taken then.
 */
export async function appendEvents(
  d: AppendDeps,
  sent: ReadonlyMap<number, SentEvent>,
): Promise<Map<number, AcceptedEvent | ApiError>> {
  const results = new Map<number, AcceptedEvent | ApiError>();
  const good: [index: number, owner: OwnerRef, event: CustomEvent][] = [];
  for (const [index, event] of sent) {
    try {
      if (d.blocked?.holds(index)) throw heldBack();
      const owner = event.owner === undefined
        ? nobody(event.tenant)
        : customOwner(event.tenant, event.owner, "owner");
      if (sent.size === 1) d.owners.expect(owner); // reads its counter meanwhile
      await d.types.check(event.tenant, event.type, event.data, "", d.budget);
      good.push([index, owner, event]);
    } catch (error) {
      results.set(index, refusal(error));
      d.blocked?.refuse(index);
    }
  }
  const groups = grouped(good, d.owners.maxReads), last = new Map<string, Promise<void>>();
  const start = (group: Group): Promise<void> => {
    if (d.blocked === undefined || isNobody(group.owner)) return append(d, group, results);
    const owner = nameOf(group.owner), before = last.get(owner) ?? Promise.resolve();
    const done = before.then(() => append(d, group, results));
    last.set(owner, done);
    return done;
  };
  for (let i = 0; i < groups.length; i += AT_ONCE) {
    const done = await Promise.allSettled(
      groups.slice(i, i + AT_ONCE).map(start),
    );
    for (const one of done) if (one.status === "rejected") throw one.reason;
  }
  return results;
}

const nameOf = (owner: OwnerRef): string => `${owner.tenant} ${owner.id}`;

function grouped(events: Iterable<[number, OwnerRef, CustomEvent]>, maxReads: number): Group[] {
  const groups: Group[] = [], open = new Map<string, Group>();
  for (const [index, owner, event] of events) {
    const name = nameOf(owner);
    const chars = event.data instanceof JsonText ? event.data.text.length : 0;
    // Without an owner's counter the commit checks each `event_id`, and the request's Idempotency-Key.
    const most = isNobody(owner) ? Math.min(MAX_BATCH_EVENTS, maxReads - 1) : MAX_BATCH_EVENTS;
    let group = open.get(name);
    if (group === undefined || group.events.length === most || group.chars + chars > MAX_GROUP_CHARS) {
      open.set(name, group = { owner, indexes: [], events: [], chars: 0 });
      groups.push(group);
    }
    group.indexes.push(index);
    group.events.push(event);
    group.chars += chars;
  }
  return groups;
}

async function append(
  d: AppendDeps,
  group: Group,
  results: Map<number, AcceptedEvent | ApiError>,
): Promise<void> {
  try {
    if (d.blocked?.holds(group.indexes[0]!)) throw heldBack();
    const accepted = await d.run(group.owner, async (tx) => {
      const accepted: AcceptedEvent[] = [];
      for (const { type, data, event_id } of group.events) {
        const made = await tx.append({ type, data, ...event_id !== undefined && { event_id } });
        const { id, duplicate, sequence } = made;
        accepted.push({
          tenant: group.owner.tenant,
          id,
          event_id: made.event_id,
          type: made.type,
          sequence: sequence || null,
          duplicate,
        });
      }
      return accepted;
    }, group.indexes);
    group.indexes.forEach((index, i) => results.set(index, accepted[i]!));
  } catch (error) {
    for (const index of group.indexes) {
      results.set(index, refusal(error));
      d.blocked?.refuse(index);
    }
  }
}

/** What one event or tenant is refused for. Anything else is the whole request's fault. */
export function refusal(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}
