/**
 * Units that wait for a commit while the ones before them are under way.
 *
 * The units of a tenant stand in a line, and the lines take turns, unit by unit. So nobody waits until all that
 * another tenant sent is written (F1). The pipeline's own units (records, claims, signs of life) have no tenant.
 * They take every other turn, so that what came in also gets done.
 *
 * Units that touch the same key keep the order they came in: they stand in one line.
 */
import type { Entry } from "./commit_batch.ts";

/** What the commit being built says to a unit: it is in, it must come later, or there is no room for it. */
export type Answer = "in" | "later" | "full";

/** How many units of a line are passed over in search of ones that can join the next commit. */
const MAX_PASSED_OVER = 64;

interface Queued {
  entry: Entry;
  line: Line;
  /** Counts arrivals. */
  order: number;
}

export class Waiting {
  /** In the order of their turns. None is empty. */
  #lines: Line[] = [];
  #byTenant = new Map<string | undefined, Line>();
  /** By the name of a key: the last one that waits and touches it. Null until somebody asks, as in one line nobody does. */
  #touching: Map<string, Queued> | null = null;
  #arrived = 0;

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  add(entry: Entry): void {
    const line = this.#lineFor(entry);
    const queued = { entry, line, order: this.#arrived++ };
    line.queue.push(queued);
    if (this.#touching !== null) touch(this.#touching, queued);
  }

  #lineFor(entry: Entry): Line {
    const { tenant } = entry.unit;
    const known = this.#byTenant.get(tenant);
    if (known !== undefined && this.#lines.length === 1) return known;
    const [first, ...more] = this.#linesTouching(entry);
    if (first !== undefined) return this.#join(first, more);
    if (known !== undefined) return known;
    const line = new Line();
    this.#lines.push(line);
    this.#byTenant.set(tenant, line);
    return line;
  }

  /** Offers units to a commit, turn by turn, until it takes no more. */
  offer(ask: (entry: Entry) => Answer): void {
    const own = this.#byTenant.get(undefined);
    const done: Line[] = [], turns = this.#lines;
    for (let i = 0; i < turns.length; i++) {
      const line = turns[i]!;
      if (own !== undefined && own !== line) this.#turn(own, ask);
      (this.#turn(line, ask) ? turns : done).push(line);
    }
    // Whoever found no room first is the first to be asked next time.
    this.#lines = done.filter((line) => line.closeOffer());
    if (this.#lines.length <= 1) this.#touching = null;
    if (this.#lines.length === done.length) return;
    for (const [tenant, line] of this.#byTenant) {
      if (line.queue.length === 0) this.#byTenant.delete(tenant);
    }
  }

  /** @returns whether a unit of the line is in. */
  #turn(line: Line, ask: (entry: Entry) => Answer): boolean {
    const queued = line.next(ask), touching = this.#touching;
    if (queued === null) return false;
    if (touching === null) return true;
    for (const name of namesOf(queued.entry)) if (touching.get(name) === queued) touching.delete(name);
    return true;
  }

  #linesTouching(entry: Entry): Line[] {
    if (this.#touching === null) {
      this.#touching = new Map();
      for (const line of this.#lines) for (const queued of line.queue) touch(this.#touching, queued);
    }
    const found: Line[] = [];
    for (const name of namesOf(entry)) {
      const line = this.#touching.get(name)?.line;
      if (line !== undefined && !found.includes(line)) found.push(line);
    }
    return found;
  }

  /** Makes one line of several, which is rare: only a unit that touches keys of several tenants asks for it. */
  #join(first: Line, more: Line[]): Line {
    if (more.length === 0) return first;
    const queue = [first, ...more].flatMap((line) => line.queue).sort((a, b) => a.order - b.order);
    for (const queued of queue) queued.line = first;
    first.queue = queue;
    this.#lines = this.#lines.filter((line) => !more.includes(line));
    for (const [tenant, line] of this.#byTenant) if (more.includes(line)) this.#byTenant.set(tenant, first);
    return first;
  }
}

/** Units in the order they came. While they are offered, those that were passed over stand aside. */
class Line {
  queue: Queued[] = [];
  #at = 0;
  #passed: Queued[] = [];
  /** Keys of those: who touches one of them must not overtake. */
  #names = new Set<string>();
  #full = false;

  next(ask: (entry: Entry) => Answer): Queued | null {
    while (!this.#full && this.#at < this.queue.length && this.#passed.length < MAX_PASSED_OVER) {
      const queued = this.queue[this.#at]!, { entry } = queued;
      const answer = this.#overtakes(entry) ? "later" : ask(entry);
      this.#full = answer === "full";
      if (this.#full) break;
      this.#at++;
      if (answer === "in") return queued;
      this.#passed.push(queued);
      for (const name of namesOf(entry)) this.#names.add(name);
    }
    return null;
  }

  #overtakes(entry: Entry): boolean {
    return this.#names.size > 0 && namesOf(entry).some((name) => this.#names.has(name));
  }

  /** @returns whether units are left. */
  closeOffer(): boolean {
    if (this.#at > 0) this.queue = [...this.#passed, ...this.queue.slice(this.#at)];
    this.#at = 0;
    this.#passed = [];
    this.#names.clear();
    this.#full = false;
    return this.queue.length > 0;
  }
}

function touch(touching: Map<string, Queued>, queued: Queued): void {
  for (const name of namesOf(queued.entry)) touching.set(name, queued);
}

const namesOf = ({ size }: Entry): string[] => [...size.writeNames, ...size.checkNames];
