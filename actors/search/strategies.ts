/** The ways to find events: all that pass the filters, by an exact id, by a similar owner, and by text. */
import { type EventKey, idOfKey, type TenantId, ulidOfEventId } from "../../lib/ids.ts";
import { isLarge } from "../../lib/store/events/event_store.ts";
import { dataTextOf, jsonTextOf, matchText } from "../../lib/search/match_text.ts";
import { fold, looseName } from "../../lib/search/fold.ts";
import type { SearchText } from "../../lib/search/search_text.ts";
import type { Range } from "../../lib/store/events/blocks.ts";
import { type GivenIds, givenIdsOf } from "../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../lib/store/events/event_row.ts";
import { type BodyReader, prefetchBodies } from "../../lib/store/events/payload/read_bodies.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { merged } from "../../lib/merged.ts";
import { isInRange } from "../delivery/history/page.ts";
import { type Candidate, type Candidates, eventsOfScope, type Names } from "./candidates.ts";
import { eventsWithId } from "./exact_ids.ts";
import { type Match, SCAN_STEP_ROWS, type Strategy } from "./search_run.ts";
import { TenantWords } from "./tenant_words.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";

export interface Source {
  kv: Kv;
  key: KeyRow;
  scope: Scope;
  sees(row: StoredRow): boolean;
  /** The events that may pass the request's filters. */
  filtered(range: Range): Candidates;
  /** The events whose owner or type may be similar to one of the names. */
  named(names: readonly string[], range: Range): Candidates;
  /** The tenants that have one of the search's ids. */
  tenants(ids: readonly string[]): Promise<TenantId[]>;
}

export const listAll = (source: Source, range: Range): Strategy => ({
  candidates: source.filtered(range),
  mayMatch: () => true,
  judge: () => null,
});

export async function findExact(
  source: Source,
  { ids, isOurId }: SearchText,
  range: Range,
): Promise<Strategy> {
  const { kv, scope } = source;
  const [events, tenants] = await Promise.all([
    eventsWithId(kv, ids, scope, source.sees),
    source.tenants(ids),
  ]);
  const withId = new Set(events),
    ofTenant = (tenant: TenantId) => eventsOfScope(kv, { level: "tenant", tenant }, range);
  let given: GivenIds = new Map();
  const fieldOf = (key: EventKey, row: StoredRow): Match["field"] | null => {
    if (withId.has(key) && ids.some((id) => id === (row.id ?? idOfKey(key)) || ulidOfEventId(id) === key)) {
      return "id";
    }
    if (withId.has(key) || ids.includes(given.get(key)!)) return "event_id";
    if (ids.includes(row.owner)) return "owner_id";
    if (ids.includes(row.type)) return "type";
    return row.tenant !== null && tenants.includes(row.tenant) ? "tenant_id" : null;
  };
  return {
    candidates: events === null ? source.filtered(range) : merged<Candidate>([
      events.filter((key) => isInRange(key, range)).sort().reverse().map((key) => ({ key })),
      isOurId && events.length > 0 ? [] : source.named(ids, range),
      ...tenants.map(ofTenant),
    ]),
    mayMatch: ({ owner, type }, key) =>
      events === null || tenants.length > 0 || withId.has(key) || ids.includes(owner) || ids.includes(type),
    async prepare(rows) {
      if (events === null) given = await givenIdsOf(kv, rows);
    },
    judge(key, row) {
      const field = fieldOf(key, row);
      return field === null ? undefined : { field, exact: true, snippet: null };
    },
  };
}

/** Which of an event's names differs from the text only in case and punctuation. */
function similarField(text: SearchText): (names: Names) => "owner_id" | "type" | null {
  const loose = new Set(text.names.map(looseName));
  return ({ owner, type }) =>
    loose.has(looseName(owner)) ? "owner_id" : loose.has(looseName(type)) ? "type" : null;
}

/** Returns whether `findExact` lists an event for a text that is not one of our ids. */
async function exactTest(
  source: Source,
  { ids }: SearchText,
): Promise<(row: StoredRow, given: string | undefined) => boolean> {
  const tenants = await source.tenants(ids);
  return ({ owner, type, tenant }, given) =>
    ids.some((id) => id === owner || id === type || id === given) ||
    tenant !== null && tenants.includes(tenant);
}

/** @param afterHits `findExact` had hits, which are left out */
export async function findSimilar(
  source: Source,
  text: SearchText,
  range: Range,
  afterHits: boolean,
): Promise<Strategy> {
  const fieldOf = similarField(text), isExact = afterHits ? await exactTest(source, text) : null;
  let given: GivenIds = new Map();
  return {
    candidates: source.named(text.names, range),
    mayMatch: (names) => fieldOf(names) !== null,
    async prepare(rows) {
      if (afterHits) given = await givenIdsOf(source.kv, rows);
    },
    judge(key, row) {
      if (isExact?.(row, given.get(key))) return undefined;
      const field = fieldOf(row), match = field === "type" ? row.type : row.owner;
      return field === null ? undefined : { field, exact: false, snippet: { before: "", match, after: "" } };
    },
  };
}

/**
 * @param afterHits the earlier stages had hits, which are left out. Without any, nothing is left out: the scan then also
 * finds an event that the index lacks.
 */
export async function findText(
  source: Source,
  text: SearchText,
  range: Range,
  afterHits: boolean,
): Promise<Strategy> {
  const { kv } = source, fieldOf = similarField(text);
  const foldedNames = new Set(text.names.map((name) => looseName(fold(name))));
  const isExact = afterHits ? await exactTest(source, text) : null;
  let given: GivenIds = new Map(), bodyOf: BodyReader;
  const words = new TenantWords(source, text.words);
  return {
    isScan: true,
    candidates: source.filtered({ ...range, maxRead: SCAN_STEP_ROWS }),
    mayMatch: () => true,
    async prepare(rows) {
      [given, bodyOf] = await Promise.all([
        givenIdsOf(kv, rows),
        prefetchBodies(kv, rows),
        words.prefetch(Array.from(rows, ([, row]) => row.tenant)),
      ]);
    },
    async judge(key, row, pause) {
      if (isExact !== null && (isExact(row, given.get(key)) || fieldOf(row) !== null)) return undefined;
      if (text.idEnd !== undefined && (row.id ?? key).endsWith(text.idEnd)) {
        return { field: "id", exact: false, snippet: null };
      }
      const { body, extras } = await bodyOf(key, row) ?? {};
      if (isLarge(row)) await pause(); // to expand it and to decode it each take a while (L1)
      const others = [
        ...extras?.forms.map(({ data }) => jsonTextOf(data)) ?? [],
        ...Object.entries(extras?.headers ?? {}).map((header) => header.join(": ")),
      ];
      const found = await matchText<Match["field"]>(words.requiredOf(row.tenant), [
        ["owner_id", row.owner],
        ["event_id", given.get(key) ?? ""],
        ["payload", body === undefined ? "" : dataTextOf(body)],
        ...others.map((text): ["payload", string] => ["payload", text]),
        ["type", row.type],
      ], pause);
      if (found !== null) return { ...found, exact: false };
      // The index keeps an owner's accents, so only the scan finds `José_María` for `jose-maria`.
      if (row.owner === "" || !foldedNames.has(looseName(fold(row.owner)))) return undefined;
      return { field: "owner_id", exact: false, snippet: { before: "", match: row.owner, after: "" } };
    },
  };
}
