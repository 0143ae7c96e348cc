/**
 * The gate before the lanes of ordered endpoints: a delivery passes when it is the next of its line (Q1).
 *
 *   read ─▶ passes ─▶ recorded ─▶ the line is as that commit left it, and the next one passes
 *     ├───▶ waits here, while this instance works on what is before it
 *     └───▶ `behind`: it gets a place in the store, where the commit before it finds it, in whichever instance
 *
 * A line is in memory as long as one of its deliveries is, and the last ones for longer. A row that has become old here lets nothing pass too early: what was seen stays
 * seen, and only a replay adds a place before it. Replays change the endpoint's row (holds.ts), so `isStillNext` knows when to read again.
 */
import { type Lru, makeLru } from "../../../lib/lru.ts";
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import { type LineRow, orderKeys } from "../../../lib/store/rows/order.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { type Delivery, isCancelled, type OpenClaim, type OpenLine, type Result } from "../model/delivery.ts";
import type { MemoryBudget } from "../scheduling/memory_budget.ts";
import { inLine, isLive, isOut, lineName, lineOf, outOfLine, seqOf } from "./line.ts";
import { firstUnseen } from "./seen.ts";

export interface GateDeps extends MemoryDeps {
  kv: Kv;
  memory: MemoryBudget;
  pass(delivery: Delivery): void;
  record(result: Result): void;
  /** Claims whose deliveries are being made. */
  opening(): OpenClaim[];
}

/** More of one owner would take the memory of others. */
const MAX_WAITING = 32;

/** Lines without deliveries that are kept, so that their next event costs no read. */
const MAX_RESTING = 10_000;

export class Gate {
  readonly #resting: Lru<string, OpenLine>;
  readonly #lines = new Map<string, OpenLine>();
  /** Lines whose deliveries all wait, and the claims that may yet bring what they wait for. */
  readonly #idle = new Map<OpenLine, OpenClaim[]>();
  /** Lines whose rows are from before a failover. They may have seen sequences that other events now have. */
  #outdated = new WeakSet<OpenLine>();

  constructor(readonly d: GateDeps) {
    this.#resting = makeLru(fitted(MAX_RESTING, d));
    d.kv.onFailover?.(() => {
      this.#resting.clear();
      this.#outdated = new WeakSet(this.#lines.values());
    });
  }

  /** Deliveries that wait here. */
  get waiting(): number {
    return this.#lines.values().reduce((sum, line) => sum + line.waiting.length, 0);
  }

  /** Gives each delivery of a job its line, if it stands in one. */
  async read(deliveries: readonly Delivery[]): Promise<void> {
    const lines = new Set<OpenLine>();
    for (const delivery of deliveries) {
      const { item, target } = delivery;
      if (item.line?.order === orderOf(target.row)) {
        const line = this.#join(delivery);
        if (this.#outdated.has(line) || !isExpected(line, delivery)) lines.add(line);
      } else if (item.line !== undefined) delivery.item = outOfLine(item); // that order has ended
    }
    try {
      await Promise.all([this.reread([...lines]), dropReplayed(this.d.kv, deliveries)]);
    } catch (error) {
      this.recorded(deliveries);
      throw error;
    }
  }

  /** @returns whether one of them has changed. */
  async reread(lines: readonly OpenLine[]): Promise<boolean> {
    // A failover during the read replaces the set, so the lines stay outdated.
    const before = lines.map(({ versionstamp }) => versionstamp), outdated = this.#outdated;
    const found = await getAll(this.d.kv, lines.map(({ ref }) => orderKeys.line(ref)));
    for (const [i, line] of lines.entries()) {
      outdated.delete(line);
      // What was known before the read is never later, though after a fail-over its turn may be higher.
      if (line.versionstamp === before[i]) line.row = null;
      learn(line, found[i]!.value, found[i]!.versionstamp);
    }
    return lines.some(({ versionstamp }, i) => versionstamp !== before[i]);
  }

  enter(delivery: Delivery): void {
    const line = delivery.line!, { job } = delivery.claim;
    if (isCancelled(delivery) || isNext(delivery)) return this.d.pass(delivery);
    const { waiting } = line;
    if (job.kind === "deliver" || seqOf(delivery) < firstUnseen(line.row!)) {
      return this.d.record({ kind: "behind", delivery });
    }
    waiting.splice(waiting.findLastIndex((other) => seqOf(other) < seqOf(delivery)) + 1, 0, delivery);
    this.d.memory.enter(delivery);
    if (waiting.length > MAX_WAITING) this.#putBehind(waiting.splice(MAX_WAITING));
    this.#look(line);
  }

  /** Asked just before an attempt, with the endpoint as it is then. */
  async isStillNext(delivery: Delivery): Promise<boolean> {
    const line = delivery.line!, { generation } = delivery.target;
    if (line.generation !== generation) {
      await this.reread([line]);
      line.generation = generation;
    }
    return isNext(delivery);
  }

  /** They are done here, and their lines are as their commit left them. */
  recorded(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) delivery.line?.members.delete(delivery);
    for (const { line } of deliveries) if (line !== undefined) this.#look(line);
  }

  /** Somebody else answers for its deliveries now. */
  lost(claim: OpenClaim): void {
    const lost = [...this.#lines.values()].flatMap(({ members }) =>
      [...members].filter((one) => one.claim === claim)
    );
    for (const delivery of lost) if (withdraw(delivery)) this.d.memory.leave(delivery);
    this.recorded(lost);
  }

  /** What waits of a claim gets its place in the store. */
  waitNoMore(claim: OpenClaim): void {
    this.#putBehind([...claim.open].filter(withdraw));
  }

  /** All deliveries of some claim have entered. */
  opened(): void {
    for (const line of this.#idle.keys()) this.#look(line);
  }

  #join(delivery: Delivery): OpenLine {
    const { row: { id }, generation } = delivery.target;
    const ref = lineOf(id, delivery.item.line!), name = lineName(ref);
    let line = this.#lines.get(name) ?? this.#resting.get(name);
    if (line === undefined) {
      line = { ref, name, row: null, versionstamp: null, generation, members: new Set(), waiting: [] };
    }
    this.#lines.set(name, line);
    line.members.add(delivery);
    return delivery.line = line;
  }

  #look(line: OpenLine): void {
    const { members, waiting } = line;
    while (waiting.length > 0 && isNext(waiting[0]!)) {
      const next = waiting.shift()!;
      this.d.memory.leave(next);
      this.d.pass(next);
    }
    if (members.size === 0) this.#rest(line);
    if (waiting.length > 0 && waiting.length === members.size) {
      const claims = this.#idle.get(line) ?? this.d.opening();
      if (claims.some(({ opening }) => opening)) return void this.#idle.set(line, claims);
      this.#putBehind(waiting.splice(0));
    }
    this.#idle.delete(line);
  }

  #rest(line: OpenLine): void {
    this.#lines.delete(line.name);
    this.#resting.set(line.name, line);
  }

  #putBehind(deliveries: readonly Delivery[]): void {
    for (const delivery of deliveries) {
      this.d.record({ kind: "behind", delivery });
      this.d.memory.leave(delivery);
    }
  }
}

/** Whether the row in memory will do: the event follows those that this instance has had, and nobody else has had its job. */
function isExpected({ row, members }: OpenLine, delivery: Delivery): boolean {
  const isNew = delivery.state === null || delivery.claim.untouched === true;
  return isNew && isLive(row) && row.head === undefined &&
    seqOf(delivery) === firstUnseen(row) + members.size - 1;
}

/** A delivery from before the order stands in no line. If a replay has given its event a place, it would overtake from outside. */
async function dropReplayed(kv: Kv, deliveries: readonly Delivery[]): Promise<void> {
  const outside = deliveries.flatMap((delivery) => {
    const { claim: { job }, target: { row }, event } = delivery;
    if (delivery.line !== undefined || job.kind === "fanout" || job.cancelled) return [];
    const line = event && inLine(event, orderOf(row));
    return line === null ? [] : { delivery, key: orderKeys.place(lineOf(row.id, line), line.seq) };
  });
  const places = await getAll(kv, outside.map(({ key }) => key));
  for (const [i, { delivery }] of outside.entries()) {
    if (places[i]!.value !== null) delivery.unsent = "unwanted";
  }
}

/** Takes a row that was read or written, unless a later one is known. */
export function learn(line: OpenLine, row: LineRow | null, versionstamp: string | null): void {
  if (row !== null && line.row !== null && row.turn < line.row.turn) return;
  line.row = row;
  line.versionstamp = versionstamp;
}

/** Whether the order counts for it. It does not for an event from before its line began, unless that is replayed. */
export const isOrdered = (row: LineRow | null, delivery: Delivery): row is LineRow =>
  isLive(row) && (delivery.item.line!.turn > 0 || seqOf(delivery) >= row.from);

function isNext(delivery: Delivery): boolean {
  const { row } = delivery.line!, seq = seqOf(delivery);
  if (!isOrdered(row, delivery)) return true;
  if (delivery.claim.job.kind === "deliver") return isOut(row.head, delivery.item.line!);
  return seq === firstUnseen(row) && (row.head === undefined || seq < seqOf(row.head));
}

/** @returns whether it waited at the gate. */
function withdraw(delivery: Delivery): boolean {
  const index = delivery.line?.waiting.indexOf(delivery) ?? -1;
  if (index >= 0) delivery.line!.waiting.splice(index, 1);
  return index >= 0;
}
