/**
 * Finds the parts of a valid filter that probably do not mean what their author meant, and writes the filter that was
 * meant. Pure, and bounded by steps (L1).
 *
 *   { "buyer.tier": "gold" }   filter.buyer.tier: is read as one field name…   { "buyer": { "tier": "gold" } }
 */
import { ApiError, type FieldError } from "../../errors.ts";
import { misspells } from "../../text/nearest.ts";
import { filterText } from "../compile.ts";
import { isObject, isPlain, OPERATORS } from "../operators.ts";
import { kindsHeld, mistakeIn } from "./comparison.ts";
import { DataShape, type SchemaPart } from "./data_shape.ts";

export interface FilterWarning extends FieldError {
  /** The whole filter as it was probably meant. Absent: there is no guess for this warning. */
  suggestion?: Record<string, unknown>;
}

/** What is known of the data that the filter will see. */
export interface Evidence {
  schemas: readonly SchemaPart[];
  /** The `data` of recent events and of examples. */
  samples: readonly unknown[];
  /** False: some types' schemas were not read, so a field may exist that none of these shows. */
  complete: boolean;
}

type Filter = Record<string, unknown>;

const MAX_WARNINGS = 5;
const MAX_STEPS = 300_000;
const OUT_OF_STEPS = Symbol("the review took its steps");
/** Of our envelope and of Outpost's. */
const ENVELOPE_FIELDS = new Set([
  "type",
  "topic",
  "tenant",
  "tenant_id",
  "occurred_at",
  "time",
  "owner",
  "sequence",
]);
const NOT_THE_ENVELOPE =
  "is not a known field of the event's data, and a filter does not see the envelope. " +
  "Choose types with the endpoint's events";

/** @param text a filter as `filterText` returns it */
export function reviewFilter(text: string, evidence: Evidence): FilterWarning[] {
  const { found, suggestion } = runReview(text, evidence);
  return found.map(({ path, message, fixed }) =>
    fixed && suggestion !== undefined ? { path, message, suggestion } : { path, message }
  );
}

/**
 * The errors that refuse a filter: the schemas contradict it, no sample supports it, and either its correction is known
 * or no value can pass. The first correctable one quotes the correction.
 */
export function contradictions(text: string, evidence: Evidence): FieldError[] {
  const schemas = evidence.complete ? evidence.schemas : [];
  const bySchemas = runReview(text, { ...evidence, schemas, samples: [] }).found.filter(({ isGuess }) =>
    !isGuess
  );
  if (bySchemas.length === 0) return [];
  const all = reviewFilter(text, evidence);
  const correctable = all
    .filter(({ path, suggestion }) => suggestion && bySchemas.some((one) => one.fixed && one.path === path))
    .map(({ path, message, suggestion }, i) => ({
      path,
      message: i > 0 ? message : `${message}. Did you mean the filter ${JSON.stringify(suggestion)}?`,
    }));
  if (correctable.length > 0) return correctable;
  return all.filter(({ path, message }) =>
    bySchemas.some((one) => one.isImpossible && one.path === path && one.message === message)
  );
}

interface Finding extends FieldError {
  /** The suggestion corrects it. */
  fixed: boolean;
  /** Nothing is known of the data at this place. */
  isGuess: boolean;
  /** No value that the place is known to hold can pass. */
  isImpossible?: true;
}

function runReview(text: string, evidence: Evidence): { found: Finding[]; suggestion: Filter | undefined } {
  const review = new Review(evidence);
  let suggestion: Filter | undefined;
  try {
    const meant = review.run(JSON.parse(text));
    if (filterText(meant) !== text) suggestion = meant as Filter;
  } catch (error) {
    // Then the warnings stand without a guess.
    if (error !== OUT_OF_STEPS && !(error instanceof ApiError)) throw error;
  }
  return { found: review.found, suggestion };
}

/** Each method gets a part of the filter and the shape of the data that it meets, and returns the part as meant. */
class Review {
  readonly found: Finding[] = [];
  #steps = 0;
  #root: DataShape | null = null;

  constructor(readonly evidence: Evidence) {}

  run(filter: unknown): unknown {
    this.#root = new DataShape(this.evidence.schemas, this.evidence.samples, (steps) => {
      if ((this.#steps += steps) > MAX_STEPS) throw OUT_OF_STEPS;
    });
    const { data, ...beside } = filter as Filter;
    if (!isObject(data) || this.#root.fieldNames.has("data")) {
      return this.#clause(filter, this.#root, "filter");
    }
    // What stands beside an outer `data` is about the envelope.
    const inside = this.#clause({ data }, this.#root, "filter") as Filter;
    const envelope = Object.keys(beside).filter((name) => ENVELOPE_FIELDS.has(name));
    for (const name of envelope) {
      this.#warn(`filter.${name}`, NOT_THE_ENVELOPE, true, this.#root.fieldNames.size === 0);
      delete beside[name];
    }
    return both(inside, this.#clause(beside, this.#root, "filter") as Filter);
  }

  #warn(path: string, message: string, fixed: boolean, isGuess: boolean = false): void {
    if (this.found.length === MAX_WARNINGS) return;
    if (this.found.some((one) => one.path === path && one.message === message)) return;
    this.found.push({ path, message, fixed, isGuess });
  }

  #rejectAll(path: string, message: string): void {
    const count = this.found.length;
    this.#warn(path, message, false);
    if (this.found.length > count) this.found[count]!.isImpossible = true;
  }

  #clause(json: unknown, shape: DataShape, path: string): unknown {
    if (isPlain(json)) {
      const meant = this.#comparison("$eq", json, shape, path);
      return isObject(meant.$number) ? { $number: meant.$number.$eq } : "$eq" in meant ? meant.$eq : meant;
    }
    if (Array.isArray(json)) {
      if (shape.kinds.has("array") || shape.comparedKinds.length === 0) {
        return json.map((element, i) => this.#clause(element, shape, `${path}.${i}`));
      }
      this.#warn(
        path,
        `holds ${kindsHeld(shape)}, but a list in a filter asks for a list with each element`,
        true,
      );
      return this.#clause(json.every(isPlain) ? { $in: json } : { $or: json }, shape, path);
    }
    const { $gt, $gte = $gt, $lt, $lte = $lt } = json as Filter;
    if (typeof $gte === "number" && typeof $lte === "number" && $gte > $lte) {
      this.#rejectAll(path, `cannot be both above ${$gte} and below ${$lte}. For either of them use $or`);
    }
    return Object.entries(json as Filter)
      .map(([name, part]) =>
        name.startsWith("$") ? this.#operator(name, part, shape, path) : this.#field(name, part, shape, path)
      )
      .reduce(both, {});
  }

  #operator(name: string, operand: unknown, shape: DataShape, path: string): Filter {
    if (name === "$not") return { $not: this.#clause(operand, shape, `${path}.$not`) };
    if ((name === "$or" || name === "$and") && Array.isArray(operand)) {
      return { [name]: operand.map((part, i) => this.#clause(part, shape, `${path}.${name}.${i}`)) };
    }
    return this.#comparison(name, operand, shape, path);
  }

  #comparison(operator: string, operand: unknown, shape: DataShape, path: string): Filter {
    const mistake = mistakeIn(operator, operand, shape);
    if (mistake?.isImpossible) this.#rejectAll(path, mistake.message);
    else if (mistake !== null) {
      this.#warn(path, mistake.message, mistake.meant !== undefined, shape.comparedKinds.length === 0);
    }
    return mistake?.meant ?? { [operator]: operand };
  }

  #field(name: string, json: unknown, shape: DataShape, within: string): Filter {
    const path = `${within}.${name}`, known = shape.fieldNames;
    if (known.has(name)) return { [name]: this.#clause(json, shape.field(name), path) };
    const guess = this.#guess(name, json, shape);
    if (guess !== null) {
      this.#warn(path, guess.message, true, known.size === 0 && shape.comparedKinds.length === 0);
      return this.#clause(guess.meant, shape, within) as Filter;
    }
    if (shape.comparedKinds.length > 0 && !shape.kinds.has("object")) {
      this.#rejectAll(within, `holds ${kindsHeld(shape)}, which has no fields`);
      return { [name]: json };
    }
    if (known.size > 0 && shape === this.#root && ENVELOPE_FIELDS.has(name)) {
      this.#rejectAll(path, NOT_THE_ENVELOPE);
    } else if (known.size > 0 && !shape.isMap && this.evidence.complete && !asksForAbsence(json)) {
      this.#warn(path, "is in no schema or recent event of the endpoint's types", false);
    }
    return { [name]: this.#clause(json, shape.field(name), path) };
  }

  /** What a field that the data is not known to have may stand for. */
  #guess(name: string, json: unknown, shape: DataShape): { message: string; meant: Filter } | null {
    const known = shape.fieldNames, isRoot = shape === this.#root;
    shape.spend(known.size);
    const names = name.split(/\[\d*\]\.?|\[\*\]\.?|\.(?:\d+\.)?/).filter((part) => part !== "");
    // Labels and metadata have dots in their keys. The root is also free-form where a type has no real schema.
    const isFreeForm = !isRoot && (shape.isMap || known.size === 0 && shape.kinds.has("object"));
    if (names.length > 1 && (!isFreeForm || known.has(names[0]!))) {
      const meant = names.reduceRight((inner, outer) => ({ [outer]: inner }), json) as Filter;
      return { message: "is read as the name of one field, not as a path. Nest the fields instead", meant };
    }
    if (asksForAbsence(json)) return null;
    if (isObject(json) && (isRoot && name === "data" || Object.keys(json).every((key) => known.has(key)))) {
      const where = isRoot ? "a filter starts inside the event's data" : "its fields stand one level higher";
      return { message: `is not a known field: ${where}`, meant: json };
    }
    if (shape.isMap) return null;
    if (!isRoot && known.size === 0 && OPERATORS.has(`$${name}`)) {
      return { message: `is read as a field. The operator is $${name}`, meant: { [`$${name}`]: json } };
    }
    const folded = fold(name);
    const near = [...known].find((field) =>
      fold(field) === folded ||
      name.length > 3 && misspells(name, [field]) && digitsOf(field) === digitsOf(name)
    );
    if (near !== undefined) {
      return { message: `is not a known field, but ${JSON.stringify(near)} is`, meant: { [near]: json } };
    }
    const outer = [...known].filter((field) => shape.field(field).fieldNames.has(name));
    if (outer.length !== 1 || isRoot && ENVELOPE_FIELDS.has(name)) return null;
    return {
      message: `is known only inside ${JSON.stringify(outer[0])}`,
      meant: { [outer[0]!]: { [name]: json } },
    };
  }
}

/** `orderId`, `order_id` and `Order-ID` are one. */
const fold = (name: string): string => name.toLowerCase().replace(/[\s_-]/g, "");

/** `line1` is no misspelling of `line2`. */
const digitsOf = (name: string): string => name.replace(/\D/g, "");

const asksForAbsence = (json: unknown): boolean => isObject(json) && (json.$exists ?? json.$exist) === false;

/** One filter that passes what two pass together. */
function both(first: Filter, second: Filter): Filter {
  const parts = new Map(Object.entries(first));
  for (const [name, part] of Object.entries(second)) {
    const before = parts.get(name), nests = !name.startsWith("$") || name === "$number";
    if (!parts.has(name)) parts.set(name, part);
    else if (nests && isObject(before) && isObject(part)) parts.set(name, both(before, part));
    else return { $and: [first, second] };
  }
  return Object.fromEntries(parts);
}
