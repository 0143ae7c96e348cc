/**
 * Which event types a scope sees: its own, its partner's and the platform's. Of one name the nearest counts: a
 * tenant's own type hides the partner's, and that one the platform's.
 */
import type { Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import type { KvKey } from "../../lib/store/key.ts";
import { getAll, type Kv, type KvListSelector } from "../../lib/store/kv.ts";
import {
  readType,
  type StoredType,
  summaryOf,
  type TypeEntry,
  type TypeSummary,
} from "../../lib/store/events/type_row.ts";
import { eventKeys, type EventTypeRow } from "../../lib/store/rows/events.ts";
import { type Scope, type ScopeName, tenantKeys } from "../../lib/store/rows/tenants.ts";

export interface SeenType {
  row: StoredType;
  whose: ScopeName;
}

/** A type in a list. Its schema and example may be large, so they are read only on request. */
export interface ListedType {
  row: TypeSummary;
  whose: ScopeName;
  /** How many rows hold its example and the larger of `schema` and `schemas`, beside its own. */
  chunks: number;
  /** Null: it was deleted meanwhile. */
  read(): Promise<StoredType | null>;
}

export interface ListDeps {
  kv: Kv;
  /** Absent in an application's own process, where nobody else waits. */
  timers?: Timers | undefined;
}

/** A row may hold 64 KiB of small values, which take a millisecond to decode. */
const TYPES_PER_READ = 25;

/** Rows of types. A quick store can answer many reads in one round of the event loop, so each ends it (L1). */
export async function* typeRows(
  { kv, timers }: ListDeps,
  selector: KvListSelector<EventTypeRow>,
  reverse = false,
): AsyncGenerator<TypeEntry & { key: KvKey }, undefined> {
  let count = 0;
  for await (const entry of kv.list(selector, { reverse, batchSize: TYPES_PER_READ })) {
    yield entry;
    if (++count % TYPES_PER_READ === 0 && timers !== undefined) await pause(0, timers);
  }
}

/** Whose types a scope sees, the nearest first. */
export async function sourcesOf(kv: Kv, scope: Scope): Promise<ScopeName[]> {
  if (scope.level === "platform") return ["platform"];
  if (scope.level === "partner") return [scope.partner, "platform"];
  const { value } = await kv.get(tenantKeys.tenant(scope.tenant));
  return [scope.tenant, ...value?.partner_id ? [value.partner_id] : [], "platform"];
}

/** The type of a name, as a scope sees it. */
export async function typeSeen(kv: Kv, scope: Scope, name: string): Promise<SeenType | null> {
  return await typeAmong(kv, await sourcesOf(kv, scope), name);
}

/** The type of a name in the first of these scopes that has one. */
export async function typeAmong(
  kv: Kv,
  sources: readonly ScopeName[],
  name: string,
): Promise<SeenType | null> {
  const rows = await getAll(kv, sources.map((whose) => eventKeys.eventType(whose, name)));
  for (const [i, entry] of rows.entries()) {
    const whose = sources[i]!, row = entry.value && await readType(kv, whose, entry);
    if (row !== null) return { row, whose };
  }
  return null;
}

/** All types that a scope sees, by name from the last. */
export async function* typesSeen(
  d: ListDeps,
  scope: Scope,
): AsyncGenerator<{ id: string; value: ListedType }> {
  yield* typesOf(d, await sourcesOf(d.kv, scope));
}

/**
 * The same for the types of these scopes. Of one name, the type of the earlier scope counts.
 * @param to only the types before this name
 * @param ascending by name from the first, and only those after the name `to`
 */
export async function* typesOf(
  d: ListDeps,
  sources: readonly ScopeName[],
  to?: string,
  ascending = false,
): AsyncGenerator<{ id: string; value: ListedType }> {
  const lists = sources.map((whose) => {
    const prefix = eventKeys.eventTypes(whose);
    const selector = to === undefined
      ? { prefix }
      : ascending
      ? { prefix, start: eventKeys.eventType(whose, `${to} `) } // no name has a character below the space
      : { prefix, end: eventKeys.eventType(whose, to) };
    return { whose, rows: typeRows(d, selector, !ascending) };
  });
  const heads = await Promise.all(lists.map(({ rows }) => rows.next()));
  const nameAt = (i: number): string => heads[i]!.done ? "" : heads[i]!.value.value.name;
  for (;;) {
    const names = lists.map((_, i) => nameAt(i));
    const last = names.filter((name) => name !== "").sort().at(ascending ? 0 : -1);
    if (last === undefined) return;
    const nearest = names.indexOf(last);
    const { whose } = lists[nearest]!, entry = heads[nearest]!.value!;
    const { chunks } = entry.value;
    const value = {
      row: summaryOf(entry.value),
      whose,
      chunks: chunks === undefined ? 0 : Math.max(chunks.schema, chunks.schemas ?? 0) + chunks.example,
      read: () => readType(d.kv, whose, entry),
    };
    yield { id: last, value };
    for (const [i, name] of names.entries()) if (name === last) heads[i] = await lists[i]!.rows.next();
  }
}
