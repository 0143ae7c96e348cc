/** The keywords that apply sub-schemas to the items of an array. */
import { ALL, type Check, evaluateAt, fail, type Node, silently, spend } from "../run.ts";
import { isCount, type Keyword, NOT_A_COUNT, type Site } from "./keyword.ts";

const readByContains: Keyword = (argument) => isCount(argument) ? null : NOT_A_COUNT;

export const ARRAYS: Record<string, Keyword> = {
  prefixItems: (argument) => Array.isArray(argument) ? null : "must be an array of schemas",
  items: (argument, { schema }) =>
    Array.isArray(argument) && schema.prefixItems !== undefined
      ? 'must be one schema when "prefixItems" is beside it'
      : null,
  additionalItems: () => null,
  contains,
  minContains: readByContains,
  maxContains: readByContains,
  unevaluatedItems(argument, site) {
    (site.node.leftovers ??= []).push(unevaluated(site.nodeOf(argument, "unevaluatedItems")));
    return null;
  },
};

/** `prefixItems` and `items`, or their form before 2020-12: an array as `items`, and `additionalItems`. */
export function elements(site: Site): Check | null {
  const { schema } = site;
  if (schema.items === undefined && schema.prefixItems === undefined) return null;
  const isOldTuple = Array.isArray(schema.items);
  const [head, tail] = isOldTuple ? ["items", "additionalItems"] : ["prefixItems", "items"];
  const tuple = schema[head];
  const first = Array.isArray(tuple) ? tuple.map((sub, i) => site.nodeOf(sub, head, i)) : [];
  const rest = schema[tail] === undefined ? null : site.nodeOf(schema[tail], tail);
  site.node.items = rest;
  if (first.length === 0) site.node.structuralChecks++;
  return (value, run, evaluated) => {
    if (!Array.isArray(value)) return true;
    const end = rest === null ? Math.min(value.length, first.length) : value.length;
    let ok = true;
    for (let i = 0; i < end; i++) {
      if (rest === null) evaluated?.add(i);
      if (evaluateAt(i < first.length ? first[i]! : rest!, value[i], i, run)) continue;
      ok = false;
      if (run.errors === null) break;
    }
    if (rest !== null) evaluated?.add(ALL);
    return ok;
  };
}

function contains(argument: unknown, site: Site): Check {
  const node = site.nodeOf(argument, "contains"), { minContains, maxContains } = site.schema;
  const least = isCount(minContains) ? minContains : 1, most = isCount(maxContains) ? maxContains : Infinity;
  const marksItems = site.references.scopeOf(site.schema).draft !== "2019-09";
  const tooFew = `must have at least ${matching(least)}`, tooMany = `must have at most ${matching(most)}`;
  return (value, run, evaluated) => {
    if (!Array.isArray(value)) return true;
    const marked = marksItems ? evaluated : null;
    let found = 0;
    for (let i = 0; i < value.length; i++) {
      if (found >= least && most === Infinity && marked === null) break;
      if (!silently(node, value[i], run, null)) continue;
      if (++found > most) return fail(run, tooMany);
      if (marked !== null) spend(run, 2);
      marked?.add(i);
    }
    return found >= least || fail(run, tooFew);
  };
}

const matching = (count: number): string =>
  `${count === 1 ? "1 item that satisfies" : `${count} items that satisfy`} the schema's \`contains\``;

function unevaluated(node: Node): Check {
  return (value, run, evaluated) => {
    if (!Array.isArray(value) || evaluated!.has(ALL)) return true;
    spend(run, value.length);
    let ok = true;
    for (let i = 0; i < value.length; i++) {
      if (evaluated!.has(i) || evaluateAt(node, value[i], i, run)) continue;
      ok = false;
      if (run.errors === null) break;
    }
    evaluated!.add(ALL);
    return ok;
  };
}
