/** The keywords that apply sub-schemas to an object or its properties. */
import {
  ALL,
  type Check,
  evaluate,
  evaluateAt,
  fail,
  isObject,
  isTexts,
  keysOf,
  type Node,
  silently,
  spend,
} from "../run.ts";
import { asciiHint, hasAsciiClass } from "./hints.ts";
import type { Keyword, Matcher, Site } from "./keyword.ts";
import { required } from "./simple.ts";

const NOT_SCHEMAS = "must be an object of schemas";
const readByMembers: Keyword = (argument) => isObject(argument) ? null : NOT_SCHEMAS;

export const OBJECTS: Record<string, Keyword> = {
  properties: readByMembers,
  patternProperties: readByMembers,
  additionalProperties: () => null,
  propertyNames,
  dependentRequired: (argument, site) =>
    isObject(argument) && Object.values(argument).every(isTexts)
      ? dependents(argument, "dependentRequired", site)
      : "must be an object of arrays of names",
  dependentSchemas: (argument, site) =>
    isObject(argument) && !Object.values(argument).some(Array.isArray)
      ? dependents(argument, "dependentSchemas", site)
      : NOT_SCHEMAS,
  dependencies: (argument, site) =>
    isObject(argument)
      ? dependents(argument, "dependencies", site)
      : "must be an object of schemas or arrays of names",
  unevaluatedProperties(argument, site) {
    (site.node.leftovers ??= []).push(unevaluated(site.nodeOf(argument, "unevaluatedProperties")));
    return null;
  },
};

/** `properties`, `patternProperties` and `additionalProperties`, in one pass over the object. */
export function members(site: Site): Check | null {
  const { properties, patternProperties, additionalProperties } = site.schema;
  if (properties === undefined && patternProperties === undefined && additionalProperties === undefined) {
    return null;
  }
  const named = new Map<string, Node>(), matched: [Matcher, Node][] = [];
  if (isObject(properties)) {
    for (const name of Object.keys(properties)) {
      named.set(name, site.nodeOf(properties[name], "properties", name));
    }
  }
  for (const [source, sub] of isObject(patternProperties) ? Object.entries(patternProperties) : []) {
    const matches = site.matcherOf(source, `patternProperties.${source}`);
    matched.push([matches, site.nodeOf(sub, "patternProperties", source)]);
  }
  site.node.properties = named;
  const rest = additionalProperties === undefined
    ? null
    : site.nodeOf(additionalProperties, "additionalProperties");
  site.node.otherProperties = rest;
  if (matched.length === 0) site.node.structuralChecks++;
  const needsAscii = additionalProperties === false && isObject(patternProperties) &&
    Object.keys(patternProperties).some(hasAsciiClass);
  return (value, run, evaluated) => {
    if (!isObject(value)) return true;
    let ok = true;
    for (const key of keysOf(value, run)) {
      const node = named.get(key);
      let known = node !== undefined;
      if (node !== undefined && !evaluateAt(node, value[key], key, run)) ok = false;
      for (let i = 0; i < matched.length; i++) {
        const [matches, sub] = matched[i]!;
        spend(run, 1);
        if (!matches(key, run)) continue;
        known = true;
        if (!evaluateAt(sub, value[key], key, run)) ok = false;
      }
      if (known) evaluated?.add(key);
      else if (needsAscii) ok = fail(run, `is not allowed${asciiHint(key, run)}`, key);
      else if (rest !== null && !evaluateAt(rest, value[key], key, run)) ok = false;
      if (!ok && run.errors === null) return false;
    }
    if (rest !== null) evaluated?.add(ALL);
    return ok;
  };
}

function propertyNames(argument: unknown, site: Site): Check {
  const node = site.nodeOf(argument, "propertyNames");
  const isAscii = isObject(argument) && hasAsciiClass(argument.pattern);
  return (value, run) => {
    const refused = isObject(value)
      ? keysOf(value, run).find((key) => !silently(node, key, run, null))
      : undefined;
    return refused === undefined ||
      fail(run, `is a property name that is not allowed${isAscii ? asciiHint(refused, run) : ""}`, refused);
  };
}

/** For each property that is present: other properties that must be, or a schema for the whole object. */
function dependents(argument: Record<string, unknown>, keyword: string, site: Site): Check {
  const rules = Object.entries(argument).map(([name, needs]): [string, Check] => {
    if (isTexts(needs)) return [name, required(needs)];
    const node = site.nodeOf(needs, keyword, name);
    return [name, (value, run, evaluated) => evaluate(node, value, run, evaluated)];
  });
  return (value, run, evaluated) => {
    if (!isObject(value)) return true;
    spend(run, rules.length);
    return rules.every(([name, check]) => !Object.hasOwn(value, name) || check(value, run, evaluated));
  };
}

function unevaluated(node: Node): Check {
  return (value, run, evaluated) => {
    if (!isObject(value) || evaluated!.has(ALL)) return true;
    let ok = true;
    for (const key of keysOf(value, run)) {
      if (evaluated!.has(key) || evaluateAt(node, value[key], key, run)) continue;
      ok = false;
      if (run.errors === null) break;
    }
    evaluated!.add(ALL);
    return ok;
  };
}
