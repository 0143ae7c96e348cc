/**
 * Q1, judged without the rows of lines: when an event is sent to an ordered endpoint,
 *
 * - every earlier event of its owner that is owed there has its end on record,
 * - none of those has stopped the owner,
 * - no replay of an earlier one is open that began before this event was appended,
 * - and no later one has been sent, unless this one is replayed.
 *
 * A delivery whose end was lost in a failover comes again, perhaps behind later events. All others keep their order.
 */
import { TENANT_CACHE_MS } from "../../actors/outbox/owner.ts";
import type { AttemptRow, DeliveryState } from "../../lib/store/rows/attempts.ts";
import { type LineRow, orderKeys } from "../../lib/store/rows/order.ts";
import { type Rollback, saveEntries } from "./checkpoint.ts";
import type { DeliveryRules } from "./delivery_rules.ts";
import { type Changes, type Facts, FAMILY } from "./facts.ts";
import { type EndpointHistory, type EventRecord, matchedThroughout } from "./history.ts";
import { deliveryName } from "./job_index.ts";

const LINE = orderKeys.linesOf("" as never)[0];

export class OrderRules {
  readonly #ofOwner = new Map<string, EventRecord[]>();
  /** By delivery: when it was last replayed, monotonic ms. */
  readonly #replayed = new Map<string, number>();
  readonly #sent = new Set<string>();
  readonly #ended = new Set<string>();
  readonly #skipped = new Set<string>();
  /** Deliveries whose end or replay a failover lost. */
  readonly #repeated = new Set<string>();

  constructor(readonly facts: Facts, readonly deliveries: DeliveryRules) {}

  checkpoint(): Rollback {
    const rollback = saveEntries(this.#ofOwner, this.#replayed, this.#ended);
    const isOver = (name: string): boolean =>
      this.deliveries.settled(name) || this.facts.missed.has(name) || this.#isCancelled(name);
    const over = new Set([...this.deliveries.owed].filter(isOver)), replayed = new Map(this.#replayed);
    return () => {
      for (const name of this.deliveries.owed) {
        if (isOver(name) && !over.has(name) || this.#replayed.get(name) !== replayed.get(name)) {
          this.#repeated.add(name);
        }
      }
      rollback();
    };
  }

  skipped(endpoint: string, event: string): void {
    this.#skipped.add(deliveryName(endpoint, event));
  }

  landed(changes: Changes, created: readonly EventRecord[]): void {
    for (const event of created) {
      if (event.seq !== null) {
        this.#ofOwner.set(ownerOf(event), [...this.#ofOwner.get(ownerOf(event)) ?? [], event]);
      }
    }
    for (const { key, after } of changes) {
      if (after === null) continue;
      const name = deliveryName(key[1] as string, key[2] as string),
        { attempt, first } = after as DeliveryState;
      if (key[0] === LINE && (after as LineRow).gaps) this.facts.d.tally.count("seen_out_of_order");
      if (key[0] === FAMILY.deliveryState && attempt < first) this.#replayed.set(name, this.facts.d.mono());
      if (key[0] === FAMILY.missed) this.#ended.add(name);
      if (key[0] === FAMILY.attempt && (after as AttemptRow).status !== "failed") {
        this.#ended.add(deliveryName(key[1] as string, (after as AttemptRow).event));
      }
    }
  }

  sending(host: string, event: EventRecord | undefined): void {
    const { facts } = this, endpoint = facts.endpointAt(host);
    if (endpoint === undefined || event === undefined || event.seq === null) return;
    const since = this.#orderedSince(endpoint), { id } = endpoint.now, own = deliveryName(id, event.key);
    if (this.#sentAt(event) < since || event.lostAt !== undefined || this.#repeated.has(own)) return;
    this.#sent.add(own);
    for (const other of this.#ofOwner.get(ownerOf(event))!) {
      const name = deliveryName(id, other.key), replayed = this.#replayed.get(name);
      const broken = (how: string) =>
        facts.violated("Q1", `${event.id} (#${event.seq}) was sent to ${id} ${how} #${other.seq}`);
      if (this.#sentAt(other) < since || other === event) continue;
      if (other.seq! > event.seq) {
        if (this.#sent.has(name) && !this.#replayed.has(own)) broken("after");
        continue;
      }
      if (this.#repeated.has(name)) continue;
      if (replayed !== undefined && replayed < event.asked) {
        facts.d.tally.count("sent_behind_replay");
        if (!this.deliveries.settled(name) && !this.#isCancelled(name)) broken("before the replay of");
      }
      if (!matchedThroughout(other, endpoint, facts.d.mono())) continue;
      facts.d.tally.count("sent_in_order");
      if (!this.#ended.has(name) && !this.#isCancelled(name)) broken("before the end of");
      if (replayed === undefined && this.#stops(endpoint, other)) broken("though its owner is stopped by");
    }
  }

  #sentAt({ n, asked }: EventRecord): number {
    return this.facts.sentAt[n ?? -1] ?? asked;
  }

  /** From when on appends are in its present order, monotonic ms. */
  #orderedSince({ now, versions }: EndpointHistory): number {
    if (!now.ordering || now.deleted_at !== null) return Infinity;
    const { from } = versions.find(({ row }) => row.order === now.order)!, { facts } = this;
    if (from === 0) return 0;
    const stood = facts.standstills.reduce((sum, { from, until }) => sum + until - from, 0);
    return from + TENANT_CACHE_MS + facts.d.discord() + stood;
  }

  /** A job row is about to end it without a request. */
  #isCancelled(delivery: string): boolean {
    return this.facts.jobs.items.get(delivery)?.values().some(({ cancelled }) => cancelled) ?? false;
  }

  #stops(endpoint: EndpointHistory, event: EventRecord): boolean {
    const { facts } = this, name = deliveryName(endpoint.now.id, event.key), state = facts.states.get(name);
    if (this.#skipped.has(name) || event.erased || facts.deletions.has(event.owner)) return false;
    const lost = facts.missed.has(name) || state?.status === "dead" && !state.final;
    return lost && endpoint.versions.every(({ row }) => row.on_dead === "stop");
  }
}

const ownerOf = ({ kind, tenant, owner }: EventRecord): string => `${kind} ${tenant} ${owner}`;
