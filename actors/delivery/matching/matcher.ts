/**
 * Whether endpoints receive an event, by the rules of `lib/match.ts` and then by their filters. Fan-out, replay, recovery and trace ask here
 * (S1). An event's data is read once for all endpoints, and only if a filter needs it. The work is done in short pieces (L1), and tenants
 * take turns (F1).
 */
import { compileFilter } from "../../../lib/filter/compile.ts";
import { type Clause, type FilterVerdict, Judge } from "../../../lib/filter/judge.ts";
import { readLargeJson } from "../../../lib/json/large.ts";
import { FILTER_ROUND_MS, FILTER_WAIT_MS } from "../../../lib/limits.ts";
import { filtered, type MatchEndpoint, type Mismatch } from "../../../lib/match.ts";
import { type BudgetDeps, Gate } from "../../../lib/runtime/budget.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";

/** What says no. Null: the endpoint receives the event. No filter says no to an event whose payload is gone. */
export type Verdict = FilterVerdict | { rule: Mismatch };
export type Receiver = MatchEndpoint & Pick<EndpointRow, "filter">;

/** A piece of work ends after so many steps, or when it has compiled a filter. */
const PIECE_STEPS = 300;
/** Costly filters get a fifth of the time. */
const REST = 4;
const decoder = new TextDecoder();

export class Matcher {
  readonly #gate: Gate;
  /** Each lives as long as the directory keeps its endpoint. */
  readonly #compiled = new WeakMap<Receiver, Clause>();
  /** By tenant: the last work that `inTurn` was given. */
  readonly #last = new Map<string, Promise<unknown>>();

  constructor(readonly d: BudgetDeps) {
    this.#gate = new Gate(d.timers, FILTER_ROUND_MS, REST);
  }

  /** Whether some fan-out has or awaits its turn. */
  get busy(): boolean {
    return this.#last.size > 0;
  }

  /** One for each endpoint. */
  async verdicts(event: StoredEvent, targets: readonly { row: Receiver }[]): Promise<Verdict[]> {
    const whose = shareKeyOfEvent(event), { body } = event;
    if (body === null || !targets.some(({ row }) => row.filter && filtered(event, row) === null)) {
      return targets.map(({ row }) => byRules(event, row));
    }
    const { data } = await this.#read(whose, decoder.decode(body)) as { data: unknown };
    const verdicts = new Array<Verdict>(targets.length);
    let i = 0;
    const judgeSome = () => {
      for (const judge = new Judge(); i < targets.length && judge.steps < PIECE_STEPS; i++) {
        const { row } = targets[i]!;
        verdicts[i] = byRules(event, row);
        if (verdicts[i] !== null || !row.filter) continue;
        const filter = this.#compiled.get(row);
        if (filter === undefined) return void this.#compiled.set(row, compileFilter(row.filter));
        verdicts[i] = judge.verdict(filter, data);
      }
    };
    while (i < targets.length) await this.#piece(whose, judgeSome);
    return verdicts;
  }

  async verdict(event: StoredEvent, endpoint: Receiver): Promise<Verdict> {
    return (await this.verdicts(event, [{ row: endpoint }]))[0] ?? null;
  }

  /** Runs a tenant's fan-outs one after the other, so that the first ones end, however many there are. */
  async inTurn<T>(whose: string, work: (isLate: () => boolean) => Promise<T>): Promise<T> {
    const until = this.d.clock() + FILTER_WAIT_MS, begin = () => work(() => this.d.clock() > until);
    const done = this.#last.get(whose)?.then(begin, begin) ?? begin();
    this.#last.set(whose, done);
    try {
      return await done;
    } finally {
      if (this.#last.get(whose) === done) this.#last.delete(whose);
    }
  }

  async #read(whose: string, envelope: string): Promise<unknown> {
    try {
      return (await readLargeJson(envelope, (_, work) => this.#piece(whose, work))).value;
    } catch {
      // Code that appends without a request may store what no request could hold, such as one more level.
      return await this.#piece(whose, () => JSON.parse(envelope));
    }
  }

  async #piece<T>(whose: string, work: () => T): Promise<T> {
    const opened = this.#gate.enter(whose);
    if (opened !== null) await opened;
    const began = this.d.clock();
    try {
      return work();
    } finally {
      this.#gate.leave(this.d.clock() - began);
    }
  }
}

/** All that there is to say of an endpoint without a filter. */
export function byRules(event: StoredEvent, endpoint: Receiver): Verdict {
  const rule = filtered(event, endpoint);
  return rule && { rule };
}
