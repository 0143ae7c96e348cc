/** Names the changes of a schema that can break producers or receivers. A new optional field breaks nobody. Pure. */
import { exactCanonical } from "../../files/exact_numbers.ts";
import { type Keywords, listOf, propertiesOf, SchemaVersion } from "./flatten.ts";
import { type Breaks, compareValues, typesOf, VALUE_KEYWORDS } from "./value_rules.ts";

export interface BreakingChange {
  /** `data.lines[].sku` */
  field: string;
  /** Completes a sentence that begins with the field. */
  change: string;
  breaks: Breaks;
}

const EFFECTS: Record<Breaks, string> = {
  producers: "can break producers",
  receivers: "can break receivers",
  both: "can break producers and receivers",
  unknown: "cannot be judged, so check it yourself",
};

/** A definition that many fields share is reported for this many of them. */
const MAX_USES = 10;
const MAX_DEPTH = 200;

export const describeBreaking = ({ field, change, breaks }: BreakingChange): string =>
  `${field} ${change}, which ${EFFECTS[breaks]}`;

export function breakingChanges(old: unknown, next: unknown, root: string = "data"): BreakingChange[] {
  if (exactCanonical(old) === exactCanonical(next)) return [];
  const comparison = new Comparison(new SchemaVersion(old), new SchemaVersion(next));
  comparison.compare(old, next, root);
  return [...comparison.found.values()];
}

class Comparison {
  readonly found = new Map<string, BreakingChange>();
  /** The pairs of parts that are being compared, and how often each pair with a reference was. */
  readonly #open = new Set<string>();
  readonly #uses = new Map<string, number>();

  constructor(readonly old: SchemaVersion, readonly next: SchemaVersion) {}

  compare(oldPart: unknown, nextPart: unknown, field: string): void {
    const old = this.old.flatten(oldPart), next = this.next.flatten(nextPart);
    const pair = exactCanonical([old, next]), uses = this.#uses.get(pair) ?? 0;
    if (this.#open.has(pair) || uses === MAX_USES) return;
    if (this.#open.size === MAX_DEPTH) return this.#report(field, "unknown", "is nested very deeply");
    if (pair.includes('"$ref"')) this.#uses.set(pair, uses + 1);
    this.#open.add(pair);
    this.#compareKeywords(old, next, field);
    this.#open.delete(pair);
  }

  #compareKeywords(old: Keywords, next: Keywords, field: string): void {
    const isOnlyUnion = (schema: Keywords): boolean => /^(any|one)Of$/.test(Object.keys(schema).join());
    const [before, after] = [old, next].map((schema) => schema.anyOf ?? schema.oneOf);
    if (isOnlyUnion(old) && !after || isOnlyUnion(next) && !before) {
      return this.#compareVariants(listOf(before ?? old), listOf(after ?? next), field);
    }
    for (const [breaks, change] of compareValues(old, next)) this.#report(field, breaks, change);
    const bothAllow = (type: string): boolean => typesOf(old).includes(type) && typesOf(next).includes(type);
    if (bothAllow("object")) this.#compareFields(old, next, field);
    for (const keyword of Object.keys({ ...old, ...next })) {
      if ([...VALUE_KEYWORDS, "properties", "required", "additionalProperties"].includes(keyword)) continue;
      const from = old[keyword] ?? null, to = next[keyword] ?? null;
      if (keyword === "items" && !Array.isArray(from) && !Array.isArray(to)) {
        if (bothAllow("array")) this.compare(from, to, `${field}[]`);
      } else if (/^(any|one)Of$/.test(keyword) && from && to) {
        this.#compareVariants(listOf(from), listOf(to), field);
      } else if (this.old.fingerprint({ [keyword]: from }) !== this.next.fingerprint({ [keyword]: to })) {
        this.#report(field, "unknown", `changes under "${keyword}"`);
      }
    }
  }

  #compareFields(old: Keywords, next: Keywords, parent: string): void {
    const before = propertiesOf(old), after = propertiesOf(next);
    const [wasClosed, isClosed] = [old, next].map((one) =>
      (one.additionalProperties ?? one.unevaluatedProperties) === false
    );
    const [wasRequired, isRequired] = [old, next].map((one) => new Set(listOf(one.required).map(String))) as [
      Set<string>,
      Set<string>,
    ];
    for (const name of new Set([...before.keys(), ...after.keys(), ...wasRequired, ...isRequired])) {
      const field = `${parent}.${name}`;
      if (isRequired.has(name) && !wasRequired.has(name)) {
        this.#report(field, "producers", "becomes required");
      }
      if (before.has(name) && !after.has(name)) {
        this.#report(field, isClosed ? "both" : "receivers", "is removed");
        continue;
      }
      if (wasRequired.has(name) && !isRequired.has(name)) {
        this.#report(field, "receivers", "becomes optional");
      }
      if (before.has(name) || wasRequired.has(name) || typeof old.additionalProperties === "object") {
        this.compare(
          before.get(name) ?? old.additionalProperties,
          after.get(name) ?? next.additionalProperties,
          field,
        );
      } else if (wasClosed) {
        this.#report(field, "receivers", "is added to an object that allowed no other fields");
      }
    }
    if (isClosed && !wasClosed) this.#report(parent, "producers", "no longer allows other fields");
    else if (wasClosed && !isClosed) this.#report(parent, "receivers", "also allows other fields");
    else if (old.additionalProperties || next.additionalProperties) {
      this.compare(old.additionalProperties, next.additionalProperties, `${parent}.*`);
    }
  }

  /** Variants are paired by their text, then by their label, whatever their order. */
  #compareVariants(old: unknown[], next: unknown[], field: string): void {
    const described = (
      version: SchemaVersion,
      parts: unknown[],
    ): Set<{ part: unknown; text: string; label: string }> =>
      new Set(parts.map((part) => ({ part, text: exactCanonical(part), label: labelOf(version, part) })));
    const removed = described(this.old, old), added = described(this.next, next);
    for (const by of ["text", "label"] as const) {
      for (const variant of removed) {
        const match = [...added].find((one) => one[by] === variant[by]);
        if (match === undefined) continue;
        removed.delete(variant);
        added.delete(match);
        this.compare(variant.part, match.part, field);
      }
    }
    for (const { label } of removed) this.#report(field, "producers", `loses the variant ${label}`);
    for (const { label } of added) this.#report(field, "receivers", `gains the variant ${label}`);
  }

  #report(field: string, breaks: Breaks, change: string): void {
    this.found.set(`${field} ${change}`, { field, change, breaks });
  }
}

/** What tells a variant from the others: `kind = "card"`, its only value, or its type. */
function labelOf(version: SchemaVersion, part: unknown): string {
  const schema = version.flatten(part);
  const onlyValue = ({ enum: values }: Keywords): string | null =>
    listOf(values).length === 1 ? JSON.stringify(listOf(values)[0]) : null;
  for (const [name, field] of propertiesOf(schema)) {
    const value = onlyValue(version.flatten(field));
    if (value !== null) return `${name} = ${value}`;
  }
  return onlyValue(schema) ?? (listOf(schema.type).join(" or ") || "without a type");
}
