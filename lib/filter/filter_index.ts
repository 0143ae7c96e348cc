/**
 * A hash index over filters, by the equality conditions that each begins with. Pure.
 *
 *   { "shop": 7, "country": { "$in": ["de", "fr"] }, "amount": { "$gte": 100 } }   is under   [7,"de"]   and   [7,"fr"]
 *
 * It leaves a filter out only where `Judge` would certainly refuse the data. Conditions behind any other clause are
 * not used, because that clause may run out of steps, which is another verdict. Nor is data used that has a list on a
 * condition's path, for the same reason.
 */
import { MAX_FILTER_CHARS } from "./compile.ts";
import type { Clause } from "./judge.ts";
import { isObject, isPlain, valuesPassing } from "./operators.ts";

type Path = readonly string[];

interface Condition {
  path: Path;
  values: readonly unknown[];
}

/** The filters whose conditions are on the same paths. */
interface Group<T> {
  paths: Path[];
  all: T[];
  byKey: Map<string, T[]>;
}

/** These bound the work of a lookup, and the memory of a filter. What exceeds them is judged without the index. */
const MAX_GROUPS = 16, MAX_CONDITIONS = 4, MAX_KEYS = 32;
/** In place of a value that only `Judge` can decide on. */
const UNDECIDED = Symbol("undecided");

export class FilterIndex<T> {
  readonly #groups = new Map<string, Group<T>>();
  readonly #unindexed: T[] = [];

  /** @param filter null: every lookup returns the entry */
  add(entry: T, filter: Clause | null): void {
    const { paths, keys } = keysOf(filter), name = JSON.stringify(paths);
    if (paths.length > 0 && !this.#groups.has(name) && this.#groups.size < MAX_GROUPS) {
      this.#groups.set(name, { paths, all: [], byKey: new Map() });
    }
    const group = this.#groups.get(name);
    if (group === undefined) return void this.#unindexed.push(entry);
    group.all.push(entry);
    for (const key of keys) {
      const entries = group.byKey.get(key);
      if (entries === undefined) group.byKey.set(key, [entry]);
      else entries.push(entry);
    }
  }

  /** The entries whose filters may not refuse the data, each once and in no order. */
  candidates(data: unknown): T[] {
    const found = [...this.#groups.values()].map(({ paths, all, byKey }) => {
      const values = paths.map((path) => valueAt(data, path));
      if (values.includes(UNDECIDED)) return all;
      return values.includes(undefined) ? [] : byKey.get(JSON.stringify(values)) ?? [];
    });
    return this.#unindexed.concat(...found);
  }
}

/** A key for each combination of values that passes the filter's first conditions. */
function keysOf(filter: Clause | null): { paths: Path[]; keys: Set<string> } {
  const conditions: Condition[] = [], paths: Path[] = [];
  if (filter !== null) collect(filter, [], conditions);
  let combinations: unknown[][] = [[]];
  for (const { path, values } of conditions.slice(0, MAX_CONDITIONS)) {
    if (combinations.length * values.length > MAX_KEYS) break;
    const longer = combinations.flatMap((before) => values.map((value) => [...before, value]));
    if (JSON.stringify(longer).length > MAX_FILTER_CHARS) break;
    combinations = longer;
    paths.push(path);
  }
  return { paths, keys: new Set(combinations.map((values) => JSON.stringify(values))) };
}

/** Adds conditions in the order in which they are judged. @returns false at the first clause that is none */
function collect({ test, operand }: Clause, path: Path, conditions: Condition[]): boolean {
  if (typeof test !== "function") {
    return (operand as Clause[]).every((part) =>
      collect(part, test === "fields" ? [...path, part.field] : path, conditions)
    );
  }
  const values = valuesPassing(test, operand);
  if (values !== null) conditions.push({ path, values });
  return values !== null;
}

/** Undefined: the value is missing or an object, and passes no condition. */
function valueAt(data: unknown, path: Path): unknown {
  let value = data;
  for (const name of path) {
    if (Array.isArray(value)) return UNDECIDED;
    value = isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
  }
  if (Array.isArray(value) || typeof value === "string" && value.length > MAX_FILTER_CHARS) return UNDECIDED;
  return isPlain(value) ? value : undefined;
}
