/** A filter from its JSON to clauses, or to the error that says what is wrong with it. Pure. */
import { invalidRequest } from "../errors.ts";
import { misspells, nearest } from "../text/nearest.ts";
import {
  type Clause,
  holdsEach,
  ifListAnElementPasses,
  passesAsNumber,
  passesNot,
  passesOne,
  type Source,
} from "./judge.ts";
import { isObject, isOrHolds, isPlain, looksAtElements, OPERATORS } from "./operators.ts";

export const MAX_FILTER_CHARS = 4_096;

/** The text of a filter, as it is stored. Null: it asks for nothing. @throws ApiError 400 at `filter` or a path in it. */
export function filterText(given: unknown): string | null {
  if (given === null) return null;
  if (!isObject(given)) throw refused(null, "must be an object");
  const tooLong = () => refused(null, `must be at most ${MAX_FILTER_CHARS} characters, without white space`);
  let values = 0;
  const text = JSON.stringify(given, (_, value) => {
    if (++values > MAX_FILTER_CHARS) throw tooLong();
    if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER) {
      throw refused(null, "holds a number beyond 2^53, which cannot be compared exactly");
    }
    return value;
  });
  if (text.length > MAX_FILTER_CHARS) throw tooLong();
  if (text === "{}") return null;
  compileFilter(text);
  return text;
}

export const compileFilter = (text: string): Clause =>
  clauseOf({ within: null, name: "filter", json: JSON.parse(text) });

function clauseOf(source: Source): Clause {
  if (isPlain(source.json)) return clause(source, isOrHolds, source.json);
  const parts = partsOf(source);
  if (Array.isArray(source.json)) return clause(source, holdsEach, parts.map(clauseOf));
  const fields = parts.filter((part) => !isOperator(part))
    .sort((a, b) => Number(isPlain(b.json)) - Number(isPlain(a.json))) // a plain value is the likeliest to say no
    .map((part) => Object.assign(clauseOf(part), { field: part.name }));
  const all = parts.filter(isOperator).map(operatorOf);
  if (fields.length > 0) all.unshift(clause(source, "fields", fields));
  // Each of these would search a list by itself, so `[5, 25]` would pass the range from 10 to 20.
  const ofElements = all.filter(({ test }) => test === "fields" || test !== "all" && looksAtElements(test));
  if (ofElements.length > 1) {
    all.push(clause(source, ifListAnElementPasses, clause(source, "all", ofElements)));
  }
  return all.length === 1 ? all[0]! : clause(source, "all", all);
}

/** The fields of the data, each as the names that lead to it, where one element of a list must meet several conditions. */
export function fieldsWithSeveralConditions({ test, operand, source }: Clause): string[][] {
  if (test === ifListAnElementPasses) return [fieldsTo(source)];
  const nests = typeof test === "string" || [holdsEach, passesNot, passesOne].includes(test as never);
  return nests ? [operand as Clause | Clause[]].flat().flatMap(fieldsWithSeveralConditions) : [];
}

function fieldsTo(source: Source): string[] {
  const { within, name } = source;
  if (within === null) return [];
  return isOperator(source) || Array.isArray(within.json) ? fieldsTo(within) : [...fieldsTo(within), name];
}

function operatorOf(source: Source): Clause {
  const { name, json } = source;
  if (name === "$not") return clause(source, passesNot, clauseOf(source));
  if (name === "$number") {
    if (!comparesNumbers(json)) throw refused(source, 'must compare with numbers, as in { "$gte": 100 }');
    return clause(source, passesAsNumber, clauseOf(source));
  }
  if (name === "$or" || name === "$and") {
    if (!Array.isArray(json)) throw refused(source, "must be a list of filters");
    return clause(source, name === "$or" ? passesOne : "all", partsOf(source).map(clauseOf));
  }
  const made = OPERATORS.get(name)?.(json) ?? unknownOperator(name);
  if (typeof made === "string") throw refused(source, made);
  return clause(source, ...made);
}

const comparesNumbers = (json: unknown): boolean =>
  isPlain(json)
    ? typeof json === "number"
    : Object.entries(json as object).every(([name, part]) =>
      (Array.isArray(json) || name.startsWith("$")) && comparesNumbers(part)
    );

function unknownOperator(name: string): string {
  if (name.startsWith("$.")) {
    return 'is a JSONPath, which filters do not have. Nest the fields: { "a": { "b": 1 } }';
  }
  const known = [...OPERATORS.keys(), "$or", "$and", "$not", "$number"], meant = nearest(name, known)!;
  const isNear = misspells(name.toLowerCase(), [meant.toLowerCase()]);
  return `is no operator. ${isNear ? `Did you mean ${meant}?` : `There are ${known.join(", ")}`}`;
}

function partsOf(within: Source): Source[] {
  const parts = Object.entries(within.json as object);
  if (parts.length === 0) throw refused(within, "must not be empty");
  return parts.map(([name, json]) => ({ within, name, json }));
}

const clause = (source: Source, test: Clause["test"], operand: unknown): Clause => ({
  field: "",
  test,
  operand,
  source,
  verdict: null,
});
const isOperator = ({ name }: Source): boolean => name.startsWith("$");
const pathOf = ({ within, name }: Source): string => within === null ? name : `${pathOf(within)}.${name}`;
const refused = (source: Source | null, message: string) =>
  invalidRequest([{ path: source === null ? "filter" : pathOf(source), message }]);
