/**
 * The applications that append events, and what they were told: accepted, refused or nothing. After nothing
 * the append may or may not have been written. Each event carries a number, so the end of a run can tell
 * which append it came from.
 */
import { ApiError } from "../lib/errors.ts";
import type { GivenId, IdentityId } from "../lib/ids.ts";
import { isNobody, ownerKeys, type OwnerRef } from "../lib/store/rows/owners.ts";
import type { Appended, NewEvent } from "../actors/outbox/owner.ts";
import type { Isolate } from "./isolate.ts";
import { channelsOf } from "./match.ts";
import { CANARY } from "./model.ts";
import type { World } from "./world.ts";
import type { Key } from "../lib/store/key.ts";

export interface Append {
  owner: OwnerRef;
  /** The number in each event's payload. */
  numbers: number[];
  state: "pending" | "acknowledged" | "refused" | "unknown";
  appended: Appended[];
  /** It has an id of the producer's own. However often it is sent, there is one event. */
  deterministic: boolean;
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
  #number = 0;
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
    const numbered = wanted.map((event) => ({ ...event, n: this.#number++ }));
    const append: Append = {
      owner,
      numbers: numbered.map(({ n }) => n),
      state: "pending",
      appended: [],
      deterministic: wanted.some(({ event_id }) => event_id !== undefined),
    };
    this.appends.push(append);
    this.#answers.set(append, this.send(isolate, append, numbered));
    return append;
  }

  /** Resolves when the first sending is answered. If the isolate died, it never does. */
  answer(append: Append): Promise<void> {
    return this.#answers.get(append)!;
  }

  /** Sends an append, or sends it again after no answer came. */
  send(isolate: Isolate, append: Append, wanted: readonly (Wanted & { n: number })[]): Promise<void> {
    const { world } = this;
    const events = wanted.map(({ type, identity, event_id, padding, n }): NewEvent => ({
      type,
      identity,
      channels: channelsOf(n),
      data: { n, text: `${CANARY}-${n}`, padding: "x".repeat(padding ?? 0) },
      ...(event_id === undefined ? {} : { event_id }),
    }));
    return isolate.system.owners.run(append.owner, async (tx) => {
      const appended: Appended[] = [];
      for (const event of events) appended.push(await tx.append(event));
      const fresh = appended.filter(({ duplicate }) => !duplicate).length;
      if (fresh === 0 || isNobody(append.owner)) return appended;
      const count: Key<number> = ownerKeys.ownerState(append.owner, "count");
      tx.set(count, (await tx.get(count) ?? 0) + fresh);
      return appended;
    }).then(
      (appended) => {
        if (append.state === "acknowledged" && append.appended[0]?.key !== appended[0]?.key) {
          world.model.violated("O1", "one deterministic id named two events");
        }
        append.state = "acknowledged";
        append.appended = appended;
        world.tally.count("acknowledged", appended.length);
        for (const { key, sequence } of appended) {
          const event = world.model.events.get(key);
          if (event === undefined) world.model.violated("O1", `${key} was acknowledged and is not there`);
          else if ((event.seq ?? 0) !== sequence) {
            world.model.violated("O2", `${key} was acknowledged as ${sequence}`);
          }
        }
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
