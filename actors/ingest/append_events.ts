/**
 * Appends validated events of any tenants and owners. Each is accepted or refused by itself, and those of one owner
 * stay in order. Up to a hundred of them form one command, and commands share commits.
 */
import { ApiError, type FieldError, ID_CONFLICT } from "../../lib/errors.ts";
import type { EventId, GivenId, TenantId } from "../../lib/ids.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import { isNobody, nobody, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { checkEvent, type CustomEvent, customOwner, newEvent } from "../outbox/custom_owner.ts";
import type { TypeCheck } from "../event_types/event_types.ts";
import type { Owners, Tx } from "../outbox/owner.ts";
import { type Group, grouped, nameOf } from "./event_groups.ts";
import { damagedRow, DamagedRowError } from "../../lib/store/damage/damaged_row.ts";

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
  warnings?: FieldError[];
}

export type IngestResult = AcceptedEvent | ApiError;

export interface AppendDeps {
  owners: Pick<Owners, "expect" | "maxReads">;
  /** `Owners.run`. `indexes`: of the command's events in the request. */
  run(
    owner: OwnerRef,
    command: (tx: Tx) => Promise<IngestResult[]>,
    indexes: number[],
  ): Promise<IngestResult[]>;
  types: TypeCheck;
  /** Called once for each event. */
  newBudget(): Budget;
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

export const blocks = (result: IngestResult | undefined): boolean =>
  result instanceof ApiError && result.code !== ID_CONFLICT;

const heldBack = () =>
  new ApiError(
    "held_back",
    "Cannot accept the event yet: an earlier one of its owner was refused.",
    "Send both again, once the earlier one can be accepted.",
  );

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
      await checkEvent(d.types, event.tenant, event, "", d.newBudget());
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
  if (groups.length === 1) {
    await start(groups[0]!);
    return results;
  }
  for (let i = 0; i < groups.length; i += AT_ONCE) {
    const done = await Promise.allSettled(
      groups.slice(i, i + AT_ONCE).map(start),
    );
    for (const one of done) if (one.status === "rejected") throw one.reason;
  }
  return results;
}

async function append(
  d: AppendDeps,
  group: Group,
  results: Map<number, IngestResult>,
): Promise<void> {
  let outcomes: IngestResult[];
  try {
    if (d.blocked?.holds(group.indexes[0]!)) throw heldBack();
    const inOrder = d.blocked !== undefined && !isNobody(group.owner);
    outcomes = await d.run(group.owner, (tx) => appendEach(tx, group.events, inOrder), group.indexes);
  } catch (error) {
    // A repeat of the request has taken over, and reports on these events.
    if (refusal(error).code === "request_in_progress") throw error;
    outcomes = group.indexes.map(() => refusal(error));
  }
  for (const [i, index] of group.indexes.entries()) {
    results.set(index, outcomes[i]!);
    if (blocks(outcomes[i])) d.blocked?.refuse(index);
  }
}

/** `Tx.append` refuses an event before it writes any of it, so the command goes on with the others. */
async function appendEach(tx: Tx, events: readonly CustomEvent[], inOrder: boolean): Promise<IngestResult[]> {
  const outcomes: IngestResult[] = [];
  for (const event of events) {
    try {
      if (inOrder && blocks(outcomes.at(-1))) throw heldBack();
      const made = await tx.append(newEvent(event));
      const { id, duplicate, sequence } = made;
      outcomes.push({
        tenant: tx.owner.tenant,
        id,
        event_id: made.event_id,
        type: made.type,
        sequence: sequence || null,
        duplicate,
        ...made.warnings && { warnings: made.warnings },
      });
    } catch (error) {
      outcomes.push(refusal(error));
    }
  }
  return outcomes;
}

/** What one event or tenant is refused for. Anything else is the whole request's fault. */
export function refusal(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  if (error instanceof DamagedRowError) return damagedRow(); // The other events of a batch or an outbox go on (K3).
  throw error;
}
