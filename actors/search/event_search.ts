/**
 * Event search: one page of the events that a key reaches, by filters and by a text. A text is tried in stages:
 *
 *   exact ── nothing found, or a number ──▶ similar ──▶ text
 *
 * A number goes on because it can be one event's id and another's order number. `exact` and `similar` use indexes. `text` is a scan. Each stage lists newest first, and a request that has spent its
 * budget says where the next one resumes.
 */
import { type EventKey, type IdentityId, type TenantId, ulidFloor, ulidTime } from "../../lib/ids.ts";
import { takes, takesChannels } from "../../lib/events/match.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { SearchText } from "../../lib/search/search_text.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { type Scope, scopeName } from "../../lib/store/rows/tenants.ts";
import { isFamily } from "../../lib/events/type_names.ts";
import { reachesEvent, scopeOf } from "../accounts/model/reach.ts";
import type { ListedEvent } from "../delivery/history/list_events.ts";
import type { TimeWindow } from "../delivery/history/page.ts";
import { type Candidates, eventsOfScope, type Names } from "./candidates.ts";
import { deliveriesOf, type EndpointDelivery, type StatusDeps } from "./delivery_status.ts";
import { tenantsWithId } from "./exact_ids.ts";
import { type LookupDeps, NameLookup } from "./index/lookup.ts";
import { ScanScheduler } from "./scan_scheduler.ts";
import { type Hit, SearchRun, type Strategy } from "./search_run.ts";
import { findExact, findSimilar, findText, listAll, type Source } from "./strategies.ts";
import { eventsWithStatus, type StatusFilter, withStatus } from "./status_filter.ts";

export interface SearchDeps extends StatusDeps, LookupDeps {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  /** See `CpuGuard`. */
  isClockStill?: true | undefined;
}

export type Stage = "list" | "exact" | "similar" | "text";

export interface SearchPosition {
  stage: Stage;
  /** The stage resumes below this key. "": at its start. */
  below: string;
  /** A stage before the scan had a hit. */
  hasHits: boolean;
}

/** A part of the scope's events that has an index of its own, such as an endpoint's deliveries. */
export interface Subset {
  candidates(range: Range): Candidates;
  /** Its index is a shorter way than that of names. */
  isSmall: boolean;
  /** Leaves out the hits that are not in it. */
  narrow(strategy: Strategy): Strategy;
}

export interface SearchRequest extends TimeWindow {
  key: KeyRow;
  /** Within the key's reach. */
  scope: Scope;
  text: SearchText | null;
  /** `id`: only the stage `exact`. `text`: only the scan. */
  match: "auto" | "id" | "text";
  type?: string | undefined;
  owner?: string | undefined;
  identity?: IdentityId | undefined;
  channel?: string | undefined;
  status?: StatusFilter | undefined;
  subset?: Subset;
  limit: number;
  resume?: SearchPosition | undefined;
  /** Whether the client has gone away. */
  isAbandoned?: (() => boolean) | undefined;
}

export interface SearchResult {
  hits: Hit[];
  /** The deliveries by which the hits passed the status filter. Null: the request has none. */
  deliveries: Map<EventKey, EndpointDelivery[]> | null;
  /** The last one that ran. */
  stage: Stage;
  /** Events whose payload this request searched. */
  scanned: number;
  /** That stage has looked at every newer event. Unix ms. Null: it is complete. */
  reached: number | null;
  /** Null: the search is complete. */
  next: SearchPosition | null;
}

export class EventSearch {
  readonly #scheduler: ScanScheduler;

  constructor(readonly d: SearchDeps) {
    this.#scheduler = new ScanScheduler(d);
  }

  /** @throws ApiError 429 when too many scans run */
  async find(request: SearchRequest): Promise<SearchResult> {
    const { key, text, match, status, resume } = request, source = this.#sourceOf(request);
    const run = new SearchRun({
      kv: this.d.kv,
      clock: this.d.clock,
      isClockStill: this.d.isClockStill,
      scheduler: this.#scheduler,
      scope: scopeName(scopeOf(key)),
      limit: request.limit,
      fits: (names) => fits(request, names),
      sees: source.sees,
      isAbandoned: request.isAbandoned ?? (() => false),
    });
    let stage = resume?.stage ?? (text === null ? "list" : match === "text" ? "text" : "exact");
    let hasHits = resume?.hasHits ?? false;
    const deliveries: SearchResult["deliveries"] = status ? new Map() : null;
    try {
      for (let start = resume?.below ?? "";; start = "") {
        const whole = await strategyOf(stage, source, text, rangeOf(request, start), hasHits);
        const strategy = request.subset?.narrow(whole) ?? whole;
        const stopped = await run.walk(
          status ? withStatus(this.d, key, status, strategy, deliveries!) : strategy,
        );
        const { hits, scanned } = run;
        hasHits ||= stage !== "text" && hits.length > 0;
        if (stopped !== null) {
          const below = stopped || start;
          const reached = below === "" ? request.until ?? this.d.now() : ulidTime(below);
          return { hits, deliveries, stage, scanned, reached, next: { stage, below, hasHits } };
        }
        if (stage === "similar") stage = "text";
        else if (stage === "exact" && match === "auto" && (text!.isAmbiguous || !hasHits && !text!.isOurId)) {
          stage = "similar";
        } else return { hits, deliveries, stage, scanned, reached: null, next: null };
      }
    } finally {
      run.end();
    }
  }

  deliveriesOf(key: KeyRow, events: readonly ListedEvent[]): ReturnType<typeof deliveriesOf> {
    return deliveriesOf(this.d, key, events);
  }

  #sourceOf({ key, scope, owner, type, status, subset }: SearchRequest): Source {
    const { kv } = this.d, lookup = new NameLookup(this.d, scope);
    const name = owner ?? (type === undefined || type === "*" || isFamily(type) ? undefined : type);
    const named: Source["named"] = (names, range) => lookup.find(names, range);
    let tenants: Promise<TenantId[]> | undefined;
    return {
      kv,
      key,
      scope,
      tenants: (ids) => tenants ??= tenantsWithId(kv, ids, scope),
      sees: (row) =>
        reachesEvent(key, row) &&
        (scope.level === "platform" ||
          (scope.level === "tenant" ? row.tenant === scope.tenant : row.partner === scope.partner)),
      named,
      filtered: (range) => {
        if (subset && (subset.isSmall || name === undefined)) return subset.candidates(range);
        // An owner has few events, and most events succeed: in both cases the index of names is the shorter way.
        if (status !== undefined && status !== "succeeded" && owner === undefined) {
          return eventsWithStatus(this.d, { key, scope }, status, range);
        }
        return name === undefined ? eventsOfScope(kv, scope, range) : named([name], range);
      },
    };
  }
}

function strategyOf(
  stage: Stage,
  source: Source,
  text: SearchText | null,
  range: Range,
  hasHits: boolean,
): Strategy | Promise<Strategy> {
  if (text === null) return listAll(source, range);
  if (stage === "exact") return findExact(source, text, range);
  return stage === "similar"
    ? findSimilar(source, text, range, hasHits)
    : findText(source, text, range, hasHits);
}

/** An event's key holds its time, so these bounds are exact. */
function rangeOf({ since, until }: TimeWindow, below: string): Range {
  const [from, to] = [since, until].map((at) => at === undefined ? at : ulidFloor(at));
  return { from, to: below || to };
}

const fits = ({ key, type, owner, identity, channel }: SearchRequest, event: Names): boolean =>
  (type === undefined || takes([type], event.type)) &&
  (owner === undefined || event.owner === owner) &&
  (identity === undefined || event.identity === identity) &&
  (channel === undefined || takesChannels([channel], event.channels)) &&
  (key.level !== "identity" || event.identity === key.identity_id);
