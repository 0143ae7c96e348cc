/** Finds the events that may have an owner or a type: from the index below its watermark, and directly above it. */
import { type EventKey, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { looseName } from "../../../lib/search/fold.ts";
import { type Range, rowsIn } from "../../../lib/store/events/blocks.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { searchKeys, type SearchState } from "../../../lib/store/rows/search.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { merged } from "../../../lib/merged.ts";
import { type Candidate, eventsOfScope } from "../candidates.ts";
import { allEvents } from "./all_events.ts";
import { type LateEvents, SETTLE_MS } from "./late_events.ts";
import { lookUp, tagFilter, termOf } from "./postings.ts";

export interface LookupDeps {
  kv: Kv;
  now(): number;
  late: Pick<LateEvents, "pending">;
  /** Called when the index is far behind. */
  behind(): void;
}

/** Intervals with late events that a lookup reads directly, until the indexer has added them. */
const MAX_LATE_INTERVALS = 8;
/** A tail with so many settled events starts the indexer. */
const MAX_OVERDUE_EVENTS = 1_024;
/** A lookup that the first read does not satisfy mostly needs the whole partition, so its reads grow fast. */
const READ_GROWTH = 16;
/** A mark costs more than a row without the term, so it stands for several. */
const ROWS_PER_MARK = 16;
/** A longer tail is not kept for the next stage. */
const MAX_KEPT_TAIL = 4_096;

/** What a batch has for a term. */
interface Posting {
  position: string;
  found: ReturnType<typeof lookUp>;
}

/** Serves one request. Its stages ask for the same tail and mostly for the same terms, which are read once. */
export class NameLookup {
  #state: Promise<SearchState | null> | undefined;
  /** Only what was read to its end, by range. */
  readonly #tails = new Map<string, Candidate[]>();
  /** The same by term and range, without the batches that have no event. */
  readonly #postings = new Map<string, Posting[]>();
  readonly #direct: (range: Range) => AsyncGenerator<Candidate>;

  constructor(readonly d: LookupDeps, readonly scope: Scope) {
    const all = allEvents(d.kv);
    this.#direct = (range) =>
      scope.level === "platform" ? all({ ...range, reverse: true }) : eventsOfScope(d.kv, scope, range);
  }

  /** Newest first. It also yields events that have none of the names. */
  async *find(names: readonly string[], range: Range): AsyncGenerator<Candidate> {
    if (names.length === 0) return;
    const state = await (this.#state ??= this.d.kv.get(searchKeys.state()).then(({ value }) => value));
    const settled = ulidFloor(this.d.now() - SETTLE_MS), upto = state?.upto ?? "";
    const tail = upto < settled ? upto : settled;
    yield* this.#tail(overlap(range, { from: tail }), settled);
    if (state === null) return;
    const indexed = overlap(range, { to: tail });
    const distinct = new Map(names.map((name) => [looseName(name), name]));
    yield* merged([
      ...Array.from(distinct.values(), (name) => this.#posted(state.seed, name, indexed)),
      ...this.d.late.pending().intervals.slice(-MAX_LATE_INTERVALS).map((late) =>
        this.#direct(overlap(indexed, late))
      ),
    ]);
  }

  async *#tail(range: Range, settled: string): AsyncGenerator<Candidate> {
    const id = `${range.from} ${range.to}`, known = this.#tails.get(id), kept: Candidate[] = [];
    if (known !== undefined) return yield* known;
    let overdue = 0;
    for await (const event of this.#direct(range)) {
      if (event.key < settled && ++overdue === MAX_OVERDUE_EVENTS) this.d.behind();
      if (kept.length <= MAX_KEPT_TAIL) kept.push(withoutPayload(event));
      yield event;
    }
    if (kept.length <= MAX_KEPT_TAIL) this.#tails.set(id, kept);
  }

  async *#posted(seed: number, name: string, { from = "", to }: Range): AsyncGenerator<Candidate> {
    const term = termOf(seed, name), inScope = tagFilter(seed, this.scope);
    // Batches overlap while one is being split.
    let below = to!;
    const direct = this.#direct;
    async function* eventsOf({ position, found }: Posting): AsyncGenerator<Candidate> {
      const events = Array.isArray(found)
        ? found.map((key) => ({ key }))
        : direct(overlap({ from, to: below }, { from: position, to: found.to }));
      for await (const event of events) {
        if (event.key >= below || event.key < from) continue;
        below = event.key;
        yield event;
      }
    }
    const id = `${term.partition} ${term.text} ${from} ${to}`, known = this.#postings.get(id);
    if (known !== undefined) {
      for (const posting of known) yield* eventsOf(posting);
      return;
    }
    const kept: Posting[] = [], partition = searchKeys.postingsOf(term.partition);
    let read = 0, marked = 0;
    for await (
      const { position, value } of rowsIn(this.d.kv, partition, { to, reverse: true }, READ_GROWTH)
    ) {
      const found = lookUp(value, term, inScope);
      if (!Array.isArray(found) || found.length > 0) {
        kept.push({ position, found });
        yield* eventsOf({ position, found });
      }
      if (position <= from) break;
      if (++read % ROWS_PER_MARK !== 0) continue;
      // Rounded, because a cursor may hold it, and the position is the key of anybody's event.
      const mark = ulidFloor(ulidTime(position) + 1);
      if (mark >= below) continue;
      yield { key: mark as EventKey, isMark: true, weight: read - marked };
      marked = read;
    }
    this.#postings.set(id, kept);
  }
}

function withoutPayload(event: Candidate): Candidate {
  if (event.row === undefined) return event;
  const { type, owner, identity, channels } = event.row;
  return { key: event.key, names: { type, owner, identity, channels } };
}

function overlap(a: Range, b: Range): Range {
  const from = [a.from ?? "", b.from ?? ""].sort()[1];
  return { from, to: [a.to, b.to].sort()[0] };
}
