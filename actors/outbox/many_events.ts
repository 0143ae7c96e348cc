/**
 * Events of any tenants and owners, brought by one request. Each is taken or refused by itself. Those of one owner
 * stay in order. Up to a hundred of them are one command, and commands share commits.
 */
import { ApiError } from "../../lib/errors.ts";
import type { EventId, GivenId, TenantId } from "../../lib/ids.ts";
import { JsonText } from "../../lib/json.ts";
import { MAX_BATCH_EVENTS } from "../../lib/limits.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { isNobody, nobody, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { type CustomEvent, customOwner } from "./custom_owner.ts";
import type { EventTypes } from "./event_types.ts";
import type { Owners, Tx } from "./owner.ts";

export interface SentEvent extends CustomEvent {
  tenant: TenantId;
  /** The key of a custom owner. Absent: the event has none, and so no order. */
  owner?: string | undefined;
}

/** An event that is in the store. */
export interface Taken {
  tenant: TenantId;
  id: EventId;
  event_id: GivenId | null;
  type: string;
  sequence: number | null;
  /** Its `event_id` was seen before. The other fields are those of the first event. */
  duplicate: boolean;
}

export interface ManyEventsDeps {
  owners: Pick<Owners, "expect" | "maxReads">;
  /** `Owners.run`. `places`: of the command's events in the request. */
  run<T>(owner: OwnerRef, command: (tx: Tx) => Promise<T>, places: number[]): Promise<T>;
  types: EventTypes;
  budget: Budget;
  /** Absent: an event that is refused holds up no other. */
  line?: Line | undefined;
}

/** Where the later events of an owner wait for one that was refused. */
export class Line {
  /** By owner: the place of the first event that was refused. */
  readonly #refused = new Map<string, number>();

  /** @param owners whose each event is, by its place. Undefined: it has none, and waits for nobody. */
  constructor(readonly owners: readonly (string | undefined)[]) {}

  refuse(place: number): void {
    const owner = this.owners[place];
    if (owner !== undefined) this.#refused.set(owner, Math.min(place, this.#refused.get(owner) ?? place));
  }

  holds(place: number): boolean {
    const owner = this.owners[place];
    return owner !== undefined && (this.#refused.get(owner) ?? place) < place;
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
  places: number[];
  events: CustomEvent[];
  chars: number;
}

/** A longer event is a command of its own: if it is too large, it is refused alone. */
const MAX_GROUP_CHARS = 100_000;
/** Commands under way. Each may read its owner's counter, and a file does one read after the other (F1). */
const AT_ONCE = 100;

/**
 * @param sent by their places in the request
 * @returns what became of each, by its place
 * @throws what the store throws. Some events may have been taken then.
 */
export async function appendMany(
  d: ManyEventsDeps,
  sent: ReadonlyMap<number, SentEvent>,
): Promise<Map<number, Taken | ApiError>> {
  const ends = new Map<number, Taken | ApiError>();
  const good: [place: number, owner: OwnerRef, event: CustomEvent][] = [];
  for (const [place, event] of sent) {
    try {
      if (d.line?.holds(place)) throw heldBack();
      const owner = event.owner === undefined
        ? nobody(event.tenant)
        : customOwner(event.tenant, event.owner, "owner");
      if (sent.size === 1) d.owners.expect(owner); // reads its counter meanwhile
      await d.types.check(event.tenant, event.type, event.data, "", d.budget);
      good.push([place, owner, event]);
    } catch (error) {
      ends.set(place, refusal(error));
      d.line?.refuse(place);
    }
  }
  const groups = grouped(good, d.owners.maxReads), last = new Map<string, Promise<void>>();
  const start = (group: Group): Promise<void> => {
    if (d.line === undefined || isNobody(group.owner)) return append(d, group, ends);
    const owner = nameOf(group.owner), before = last.get(owner) ?? Promise.resolve();
    const done = before.then(() => append(d, group, ends));
    last.set(owner, done);
    return done;
  };
  for (let i = 0; i < groups.length; i += AT_ONCE) {
    const done = await Promise.allSettled(
      groups.slice(i, i + AT_ONCE).map(start),
    );
    for (const one of done) if (one.status === "rejected") throw one.reason;
  }
  return ends;
}

const nameOf = (owner: OwnerRef): string => `${owner.tenant} ${owner.id}`;

function grouped(events: Iterable<[number, OwnerRef, CustomEvent]>, maxReads: number): Group[] {
  const groups: Group[] = [], open = new Map<string, Group>();
  for (const [place, owner, event] of events) {
    const name = nameOf(owner);
    const chars = event.data instanceof JsonText ? event.data.text.length : 0;
    // Without an owner's counter the commit checks each `event_id`, and the request's Idempotency-Key.
    const most = isNobody(owner) ? Math.min(MAX_BATCH_EVENTS, maxReads - 1) : MAX_BATCH_EVENTS;
    let group = open.get(name);
    if (group === undefined || group.events.length === most || group.chars + chars > MAX_GROUP_CHARS) {
      open.set(name, group = { owner, places: [], events: [], chars: 0 });
      groups.push(group);
    }
    group.places.push(place);
    group.events.push(event);
    group.chars += chars;
  }
  return groups;
}

async function append(d: ManyEventsDeps, group: Group, ends: Map<number, Taken | ApiError>): Promise<void> {
  try {
    if (d.line?.holds(group.places[0]!)) throw heldBack();
    const taken = await d.run(group.owner, async (tx) => {
      const taken: Taken[] = [];
      for (const { type, data, event_id } of group.events) {
        const made = await tx.append({ type, data, ...event_id !== undefined && { event_id } });
        const { id, duplicate, sequence } = made;
        taken.push({
          tenant: group.owner.tenant,
          id,
          event_id: made.event_id,
          type: made.type,
          sequence: sequence || null,
          duplicate,
        });
      }
      return taken;
    }, group.places);
    group.places.forEach((place, i) => ends.set(place, taken[i]!));
  } catch (error) {
    for (const place of group.places) {
      ends.set(place, refusal(error));
      d.line?.refuse(place);
    }
  }
}

/** What one event or tenant is refused for. Anything else is the whole request's fault. */
export function refusal(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  throw error;
}
