/**
 * Whether endpoints receive an event, by the rules of `lib/events/match.ts` and then by their filters. Fan-out, replay, recovery and trace ask here
 * (S1). An event's data is read once for all endpoints of a payload version, and only if a filter needs it. The work is done in short pieces (L1), and tenants
 * take turns (F1). A long list of endpoints is indexed by its filters, so that an event is judged by few of them.
 */
import { invariant } from "../../../lib/errors.ts";
import { compileFilter } from "../../../lib/filter/compile.ts";
import { FilterIndex } from "../../../lib/filter/filter_index.ts";
import { type Clause, type FilterVerdict, Judge } from "../../../lib/filter/judge.ts";
import { readLargeJson, type Run } from "../../../lib/json/large.ts";
import { PIECE_MS, QUICK_MS, SECOND_MS } from "../../../lib/limits.ts";
import { filtered, type MatchEndpoint, type Mismatch } from "../../../lib/events/match.ts";
import { type BudgetDeps, Gate } from "../../../lib/runtime/budget.ts";
import { headStartMs } from "../../../lib/runtime/fair/pacer.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { StepMeter } from "../../../lib/step_meter.ts";
import { HANDOVER_AFTER_MS } from "../../../lib/store/rows/jobs.ts";
import { shareKeyOfEvent } from "../model/share_key.ts";
import { filterInputOf } from "../../../lib/events/raw_json.ts";
import { formOfRank, inVersion, rankAt } from "../../../lib/events/payload_versions.ts";
import { missingFormAt } from "../../../lib/events/missing_forms.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";

/** What says no. Null: the endpoint receives the event. No filter says no to an event whose payload is gone. */
export type Verdict = FilterVerdict | { rule: Mismatch };
export type Receiver = MatchEndpoint & Pick<EndpointRow, "filter" | "payload_pins">;
type Targets = readonly { row: Receiver }[];

/** As `ROUND_MS`. It is shorter, for filters may have work all the time, and a delivery takes many rounds. */
const FILTER_ROUND_MS = 1;
/** An event that has waited longer for its tenant's filters goes back to the store. */
const FILTER_WAIT_MS = SECOND_MS;
invariant(FILTER_WAIT_MS < HANDOVER_AFTER_MS, "J3 (a job is opened long before its claim ends)");
/** A piece of work ends after so many steps, or when it has compiled a filter. */
const PIECE_STEPS = 300;
/** What compiling the largest filter counts as. */
const COMPILE_STEPS = 2_000;
/** Costly filters get a fifth of the time. */
const REST = 4;
/** Fewer endpoints are judged about as quickly one by one. */
const MIN_INDEXED = 50;
const decoder = new TextDecoder();

export class Matcher {
  readonly #gate: Gate;
  /** Each lives as long as the directory keeps its endpoint. */
  readonly #compiled = new WeakMap<Receiver, Clause>();
  /** Each lives as long as the directory keeps its list. Null: the list has come once. */
  readonly #indexes = new WeakMap<Targets, FilterIndex<number> | null>();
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
  async verdicts(event: StoredEvent, targets: Targets): Promise<Verdict[]> {
    if (!needsData(event, targets)) return targets.map(({ row }) => byRules(event, row));
    const run = this.#runnerFor(event);
    if (!event.extras?.forms.length && !event.extras?.missing) {
      return await this.#judge(event, await dataOf(event, run), targets, run);
    }
    const verdicts = targets.map(({ row }) => byRules(event, row));
    for (const [rank, places] of placesByForm(event, targets)) {
      const some = places.map((i) => targets[i]!);
      if (rank === null || !needsData(event, some)) continue;
      const judged = await this.#judge(event, await dataOf(inVersion(event, rank), run), some, run);
      places.forEach((place, i) => verdicts[place] = judged[i] ?? null);
    }
    return verdicts;
  }

  /**
   * The same, but it may leave out unordered endpoints that do not receive the event. The others keep their order.
   * @param all is indexed when the same list comes again, and must not change
   */
  async shortlist<T extends { row: EndpointRow }>(
    event: StoredEvent,
    all: readonly T[],
  ): Promise<{ targets: readonly T[]; verdicts: Verdict[] }> {
    if (all.length < MIN_INDEXED || !needsData(event, all) || all.some(({ row }) => lacksForm(event, row))) {
      return { targets: all, verdicts: await this.verdicts(event, all) };
    }
    const run = this.#runnerFor(event),
      data = await dataOf(event, run),
      index = await this.#indexOf(all, run);
    if (event.extras?.forms.length) {
      const found = new Set(index?.candidates(data));
      for (const { rank } of index === null ? [] : event.extras.forms) {
        index!.candidates(await dataOf(inVersion(event, rank), run)).forEach((place) => found.add(place));
      }
      const targets = index === null ? all : [...found].sort((a, b) => a - b).map((i) => all[i]!);
      return { targets, verdicts: await this.verdicts(event, targets) };
    }
    const targets = index?.candidates(data).sort((a, b) => a - b).map((i) => all[i]!) ?? all;
    return { targets, verdicts: await this.#judge(event, data, targets, run) };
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

  async #judge(event: StoredEvent, data: unknown, targets: Targets, run: Run): Promise<Verdict[]> {
    const verdicts = new Array<Verdict>(targets.length);
    let i = 0;
    const judgeSome = (judge: Judge): void => {
      for (; i < targets.length && judge.steps < PIECE_STEPS; i++) {
        const { row } = targets[i]!;
        verdicts[i] = byRules(event, row);
        if (verdicts[i] !== null || !row.filter) continue;
        const filter = this.#compiled.get(row);
        if (filter === undefined) {
          this.#compile(row);
          judge.steps += COMPILE_STEPS;
          return;
        }
        verdicts[i] = judge.verdict(filter, data);
      }
    };
    while (i < targets.length) {
      await run(PIECE_MS, (meter) => {
        const judge = new Judge();
        judgeSome(judge);
        meter?.count(judge.steps);
      });
    }
    return verdicts;
  }

  /** The positions of a list by their filters. Null at first: some lists are made for one event, and repay no index. */
  async #indexOf(all: readonly { row: EndpointRow }[], run: Run): Promise<FilterIndex<number> | null> {
    const known = this.#indexes.get(all);
    if (known === undefined) this.#indexes.set(all, null);
    if (known !== null) return known ?? null;
    const index = new FilterIndex<number>();
    for (const [i, { row }] of all.entries()) {
      // An ordered endpoint's line also records the events that it does not receive.
      await run(QUICK_MS, () => index.add(i, row.filter && !row.ordering ? this.#compile(row) : null));
    }
    this.#indexes.set(all, index);
    return index;
  }

  #compile(row: Receiver): Clause {
    const filter = this.#compiled.get(row) ?? compileFilter(row.filter!);
    this.#compiled.set(row, filter);
    return filter;
  }

  /** Runs the pieces of one event's work. */
  #runnerFor(event: StoredEvent): Run {
    const whose = shareKeyOfEvent(event);
    let usedMs = headStartMs(payloadBytes(event));
    return async (worstMs, work) => {
      const turn = this.d.pacer?.turn(whose, usedMs), endTurn = turn && await turn;
      const opened = this.#gate.enter(whose);
      if (opened !== null) await opened;
      const began = this.d.clock(), meter = this.d.cpu.isClockStill && new StepMeter(worstMs);
      try {
        return work(meter);
      } finally {
        const tookMs = meter?.ms ?? this.d.clock() - began;
        this.#gate.leave(tookMs);
        endTurn?.(tookMs);
        usedMs += meter?.countedMs ?? tookMs;
      }
    };
  }
}

const needsData = (event: StoredEvent, targets: Targets): boolean =>
  event.body !== null && targets.some(({ row }) => row.filter && filtered(event, row) === null);

/** A filter cannot judge a form that is missing. The delivery fails, so that somebody learns of it. */
const lacksForm = (event: StoredEvent, row: Receiver): boolean =>
  event.extras?.missing !== undefined && missingFormAt(event, rankAt(row, event.at)) !== undefined;

/** The positions of endpoints by the rank of the form that they get. That of `data` is Infinity, and null is none. */
const placesByForm = (event: StoredEvent, targets: Targets): Map<number | null, number[]> =>
  Map.groupBy(targets.keys(), (i) => {
    const { row } = targets[i]!;
    return lacksForm(event, row) ? null : formOfRank(event, rankAt(row, event.at))?.rank ?? Infinity;
  });

function dataOf(event: StoredEvent, run: Run): Promise<unknown> {
  const { raw_type } = event, stored = storedDataOf(event, run);
  return raw_type === undefined ? stored : stored.then((text) => filterInputOf(text, raw_type, run));
}

async function storedDataOf({ body }: StoredEvent, run: Run): Promise<unknown> {
  const envelope = decoder.decode(body!);
  try {
    return ((await readLargeJson(envelope, run)).value as { data: unknown }).data;
  } catch {
    // Code that appends without a request may store what no request could hold, such as one more level.
    return await run(PIECE_MS, () => JSON.parse(envelope).data);
  }
}

/** All that there is to say of an endpoint without a filter. */
export function byRules(event: StoredEvent, endpoint: Receiver): Verdict {
  const rule = filtered(event, endpoint);
  return rule && { rule };
}
